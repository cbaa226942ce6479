package resource_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/history"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/workloads/counter"
	"lockchaos/workloads/resource"
	"lockchaos/workloads/workload"
)

func client(t *testing.T, addr string) *redis.Client {
	c := redis.NewClient(&redis.Options{
		Addr: addr, MaxRetries: -1, DialerRetries: 1, ContextTimeoutEnabled: true,
	})
	t.Cleanup(func() { c.Close() })
	return c
}

func newResource(t *testing.T, s *redistest.Server, guard string) *resource.Redis {
	t.Helper()
	p := client(t, s.Addr)
	r, err := resource.NewRedis(t.Context(), counter.Workload(), guard, "", func(string) *redis.Client { return p }, p)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// stories are sequences of steps, such as "a/1 reads" and "a/1 writes 5": owner a with token 1. Each
// write also sends the version that its owner has read last. The operations are numbered from 1.
// "op 3" before a step sets its number. The host a? tells no owner value.
var stories = []struct {
	name, guards string
	steps        []string
}{
	{"a holder and the next one", "none fence fence-read version atomic",
		[]string{"a/1 reads", "a/1 writes 1", "b/2 reads", "b/2 writes 2"}},
	{"the old holder's write lands after the new holder's write", "none fence fence-read version atomic",
		[]string{"a/1 reads", "b/2 reads", "b/2 writes 1", "a/1 writes 1"}},
	{"the old holder's write lands between the new holder's read and write", "none fence fence-read version atomic",
		[]string{"a/1 reads", "b/2 reads", "a/1 writes 1", "b/2 writes 1"}},
	{"an old holder reads late", "none fence fence-read",
		[]string{"b/2 reads", "a/1 reads", "b/2 writes 1"}},
	{"the same holder writes twice", "none fence fence-read version",
		[]string{"a/1 reads", "a/1 writes 1", "a/1 writes 2", "a/1 reads", "a/1 writes 3"}},
	{"the same holder writes twice, and the next one", "fence-greater fence-greater-or-equal",
		[]string{"a/1 reads", "a/1 writes 1", "a/1 writes 2", "b/2 reads", "b/2 writes 3", "a/1 writes 4"}},
	{"two owners share a token", "fence fence-read fence-greater fence-greater-or-equal",
		[]string{"a/5 reads", "a/5 writes 1", "b/5 reads", "b/5 writes 2"}},
	{"two hosts without an owner value share a token", "fence-read",
		[]string{"a?/5 reads", "b?/5 reads", "a?/5 writes 1", "b?/5 writes 1"}},
	{"a holder's older attempt arrives after its newer one", "fence fence-read fence-greater-or-equal",
		[]string{"op 9 a/1 writes 5", "op 8 a/1 writes 4", "op 9 a/1 writes 4", "op 10 a/1 writes 6"}},
	{"a grant without a token", "none fence fence-read fence-greater fence-greater-or-equal",
		[]string{"a/0 reads", "a/0 writes 1"}},
	{"a token below 0", "fence fence-read fence-greater fence-greater-or-equal",
		[]string{"a/-7 reads", "a/-7 writes 1"}},
	{"tokens of one digit and of two", "fence",
		[]string{"a/9 writes 1", "b/10 writes 2", "a/9 writes 3"}},
	{"tokens that are nanoseconds", "fence fence-read",
		[]string{"a/1790000000000000001 writes 1", "b/1790000000000000002 writes 2", "a/1790000000000000001 writes 3", "c/1790000000000000002 writes 4"}},
	{"values below 0", "none version",
		[]string{"a/1 reads", "a/1 writes -5", "a/1 reads", "a/1 writes -6"}},
}

// play plays a story and returns a report, with the ledger.
func play(t *testing.T, r resource.Resource, steps []string) string {
	t.Helper()
	var b strings.Builder
	versions := map[string]int64{}
	next := int64(0)
	for _, step := range steps {
		words := strings.Fields(step)
		next++
		if words[0] == "op" {
			next, _ = strconv.ParseInt(words[1], 10, 64)
			words = words[2:]
		}
		owner, token, _ := strings.Cut(words[0], "/")
		a := resource.Attempt{Op: next, Host: "host \"" + owner + "\" é", Grant: 100 + next, Owner: owner, Seen: versions[owner]}
		if strings.HasSuffix(owner, "?") {
			a.Owner = ""
		}
		a.Token, _ = strconv.ParseInt(token, 10, 64)
		var got workload.Answer
		if words[1] == "reads" {
			got = r.Read(t.Context(), a)
			versions[owner] = got.Version
		} else {
			a.Asked, _ = strconv.ParseInt(words[2], 10, 64)
			got = r.Write(t.Context(), a)
		}
		fmt.Fprintf(&b, "    %-32s %-7s value %d version %d\n", step, got.Result, got.Value, got.Version)
		if got.Result == history.OK != (got.Text == "") {
			t.Errorf("%s: %s says %q", step, got.Result, got.Text)
		}
	}
	entries, err := r.Ledger(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	final, err := r.Final(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(&b, "  ledger, and at the end %d\n", final)
	for _, e := range entries {
		fmt.Fprintf(&b, "    %+v\n", e)
	}
	return b.String()
}

func TestGuards(t *testing.T) {
	s := redistest.Start(t)
	var b strings.Builder
	for _, story := range stories {
		for guard := range strings.FieldsSeq(story.guards) {
			if err := s.FlushDB(t.Context()).Err(); err != nil {
				t.Fatal(err)
			}
			r := newResource(t, s, guard)
			fmt.Fprintf(&b, "# %s\n  guard %s\n%s\n", story.name, guard, play(t, r, story.steps))
		}
	}
	golden.Check(t, "testdata/guards.txt", b.String())
}

// A resource that is new has an empty ledger and a counter of 0.
func TestEmpty(t *testing.T) {
	r := newResource(t, redistest.Start(t), "none")
	entries, err := r.Ledger(t.Context())
	if err != nil || len(entries) != 0 {
		t.Errorf("ledger %v, %v", entries, err)
	}
	if n, err := r.Final(t.Context()); err != nil || n != 0 {
		t.Errorf("final %d, %v", n, err)
	}
}

// The ledger is read in pages. No entry may be missing or be returned twice.
func TestLongLedger(t *testing.T) {
	s := redistest.Start(t)
	r := newResource(t, s, "none")
	fill := redis.NewScript(`
for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  redis.call("RPUSH", KEYS[1], '{"op":' .. i .. ',"do":"write","host":"w1","grant":1,"token":2,"ok":true,"before":3,"value":4}')
end`)
	done := 0
	for _, n := range []int{9_999, 10_000, 10_001, 20_000, 25_000} {
		if err := fill.Run(t.Context(), s.Client, []string{"counter:ledger"}, done+1, n).Err(); err != nil && !errors.Is(err, redis.Nil) {
			t.Fatal(err)
		}
		done = n
		entries, err := r.Ledger(t.Context())
		if err != nil || len(entries) != n {
			t.Errorf("%d entries, but %d were read: %v", n, len(entries), err)
		}
		for i, e := range entries {
			if want := (resource.Entry{Op: int64(i) + 1, Do: history.Write, Host: "w1", Grant: 1, Token: 2, OK: true, Before: 3, Value: 4}); e != want {
				t.Fatalf("entry %d is %+v, want %+v", i+1, e, want)
			}
		}
	}
}

func TestBrokenLedger(t *testing.T) {
	s := redistest.Start(t)
	r := newResource(t, s, "none")
	if err := s.RPush(t.Context(), "counter:ledger", `{"op":1}`, "garbage").Err(); err != nil {
		t.Fatal(err)
	}
	const want = `ledger entry 2, "garbage": invalid character 'g' looking for beginning of value`
	if _, err := r.Ledger(t.Context()); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// After a restart, Redis does not know the script of the resource any more. It must be sent again.
func TestScriptsForgotten(t *testing.T) {
	s := redistest.Start(t)
	r := newResource(t, s, "none")
	if err := s.ScriptFlush(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	if a := r.Write(t.Context(), resource.Attempt{Op: 1, Host: "w1", Asked: 3}); a.Result != history.OK || a.Value != 3 || a.Version != 1 {
		t.Errorf("got %+v", a)
	}
}

func TestUnknownGuard(t *testing.T) {
	p := client(t, "127.0.0.1:1")
	_, err := resource.NewRedis(t.Context(), counter.Workload(), "fnece", "", func(string) *redis.Client { return p }, p)
	if err == nil || err.Error() != `resource: the workload counter has no guard "fnece"` {
		t.Errorf("got %v", err)
	}
}

// An operation without an answer is Unknown, because the server may have done it. It is Failed only
// if it was never sent.
func TestUnreachable(t *testing.T) {
	s := redistest.Start(t)
	r := newResource(t, s, "none")
	a := resource.Attempt{Op: 1, Host: "w1", Asked: 7}
	s.Stopped(t, func() {
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if got := r.Write(ctx, a); got.Result != history.Unknown || got.Text == "" {
			t.Errorf("the server hangs: got %+v, want unknown", got)
		}
	})
	redistest.Until(t, "the server has executed the write", func() bool { return s.Value(t, "counter") == "7" })
	s.Kill()
	redistest.Until(t, "the port refuses connections", func() bool {
		c, err := net.Dial("tcp", s.Addr)
		if err == nil {
			c.Close()
		}
		return err != nil
	})
	var got workload.Answer
	for range 2 { // the first attempt may use an old connection, which is broken
		got = r.Write(t.Context(), a)
	}
	if got.Result != history.Failed || got.Text == "" {
		t.Errorf("the server has ended: got %+v, want failed", got)
	}
	if _, err := r.Ledger(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "read the ledger: ") {
		t.Errorf("ledger: %v", err)
	}
	if _, err := r.Final(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "read the value: ") {
		t.Errorf("final: %v", err)
	}
	p := client(t, s.Addr)
	if _, err := resource.NewRedis(t.Context(), counter.Workload(), "none", "", func(string) *redis.Client { return p }, p); err == nil {
		t.Error("a resource was created without a server")
	}
}
