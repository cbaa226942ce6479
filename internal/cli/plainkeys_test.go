package cli

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
)

// Even with all rights, a run leaves the other keys of plain servers and their expiry as they are.
func TestPlainServersKeepOtherKeys(t *testing.T) {
	t.Parallel()
	file, servers := plainFile(t)
	content := func() (list []string) {
		for _, s := range servers {
			for _, key := range slices.Sorted(slices.Values(s.Keys(t.Context(), "*").Val())) {
				list = append(list, fmt.Sprint(key, s.Value(t, key), s.PExpireTime(t.Context(), key).Val()))
			}
		}
		return list
	}
	random := rand.New(rand.NewPCG(1, 0))
	for _, s := range servers {
		if err := s.Do(t.Context(), "ACL", "SETUSER", "app", "allkeys", "+@all").Err(); err != nil {
			t.Fatal(err)
		}
		for _, prefix := range []string{"", "lockchaos:", "lockchaos:{20200101T000000-00000000-1}:", "*"} {
			for _, name := range []string{"counter", "lock:counter", "counter:token", "ledger"} {
				s.Set(t.Context(), prefix+name, random.Int(), time.Duration(random.IntN(3))*time.Hour)
			}
		}
	}
	want := content()
	plainCommand(t, "run", "single/clock-jump", "--guard", "fence", "--on", "remote", "--cluster", file, "--i-own-these-servers", "--results", t.TempDir()).
		expect(t, results.ExitExpected, "")
	if got := content(); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
