package links

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/Shopify/toxiproxy/v2/stream"

	"lockchaos/internal/cluster"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// cutUp feeds a flow with parts of random length. A rule applies from the byte with the index from.
// It returns the names of the requests at their positions, and all queued bytes.
func cutUp(data []byte, from int, size func(most int) int) (names map[int]string, all []byte) {
	hold, _ := newRule("hold", cluster.Rule{Commands: []string{"SET"}})
	f := (&conn{link: &Link{}, commands: true}).newFlow(requests)
	for i, rules := range [][]rule{nil, {hold}} {
		for part := [][]byte{data[:from], data[from:]}[i]; len(part) > 0; {
			n := size(len(part))
			f.Admit(&stream.StreamChunk{Data: slices.Clone(part[:n])}, newRuleSet(rules))
			part = part[n:]
		}
	}
	f.flushHead()
	names = map[int]string{}
	for _, p := range f.queue {
		if p.name != "" {
			names[len(all)] = p.name
		}
		all = append(all, p.chunk.Data...)
	}
	return names, all
}

// However the bytes are cut, and whenever a rule begins, no byte changes and each later request is found.
func FuzzRequests(f *testing.F) {
	set := string(resp.Encode("set", "a", "\r\n*1\r\n"))
	for _, text := range []string{set + set + set, "PING\r\n  set a b\n\r\n*0\r\n*-1\r\n" + set, set + "*1\r\n:3\r\n" + set, "*1\r\n$600000000000\r\n"} {
		for seed := range uint64(20) {
			f.Add([]byte(text), seed)
		}
	}
	f.Fuzz(func(t *testing.T, data []byte, seed uint64) {
		r := rand.New(rand.NewPCG(seed, 0))
		from := r.IntN(len(data) + 1)
		want, _ := cutUp(data, 0, func(most int) int { return most })
		maps.DeleteFunc(want, func(at int, _ string) bool { return at < from })
		got, all := cutUp(data, from, func(most int) int { return 1 + r.IntN(most) })
		if !maps.Equal(got, want) || !slices.Equal(all, data) {
			t.Errorf("%q with a rule from %d: got %v in %q, want %v", data, from, got, all, want)
		}
	})
}
