package app

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
)

func openWatcher(t testing.TB, addr string, names Names, window time.Duration) *Watcher {
	w, err := openWatcherWith(t.Context(), Servers{Redis: []string{addr}, Names: names}, window, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

func TestRecognition(t *testing.T) {
	t.Parallel()
	const (
		take   = "SET a:1 owner-123456 NX EX 60; "
		renew  = `EVAL "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('expire', KEYS[1], 61) end" 1 a:1 owner-123456`
		mint   = `EVAL "redis.call('setex', KEYS[1], 60, 'made-here')" 1 a:1; `
		store  = `EVAL "redis.call('set', KEYS[1], ARGV[1], 'ex', 60)" 1 a:1 <html>a-page</html>; `
		script = `EVAL "return redis.call('set', KEYS[1], ARGV[1], 'nx', 'ex', 60)" 1 `
		limit  = `EVAL "redis.call('incr', KEYS[1]) redis.call('expire', KEYS[1], 60)" 1 a:1; `
	)
	server := redistest.Start(t)
	for name, c := range map[string]struct {
		commands, want string
		names          Names
	}{
		"released":            {commands: take + releaseLine + "a:1 owner-123456", want: "a:*"},
		"leader":              {commands: take + renew, want: "a:*"},
		"leader with EXPIRE":  {commands: take + "EXPIRE a:1 61; EXPIRE a:1 62", want: "a:*"},
		"shortened":           {commands: take + "SET a:1 owner-123456 XX EX 5", want: "a:*"},
		"token from script":   {commands: mint + releaseLine + "a:1 made-here", want: "a:*"},
		"field":               {commands: "HSETNX locks a:1 me; HSETNX locks a:2 you; HDEL locks a:1; HDEL locks a:2", want: "locks#a:*"},
		"hash with a TTL":     {commands: "HSETNX a:1 owner me; EXPIRE a:1 60; DEL a:1", want: "a:*#owner"},
		"add and delete":      {commands: "SET :1:a true NX EX 60; DEL :1:a", want: ":*:a"},
		"random ids":          {commands: "SET a:ch_3NxQ7bLk2p 1 NX EX 9; DEL a:ch_3NxQ7bLk2p; SET a:ch_9ZtR4mWq8c 1 NX EX 9; DEL a:ch_9ZtR4mWq8c", want: "a:ch_*"},
		"named":               {commands: "SET a:anna 1 NX EX 60; SET a:bob 1 NX EX 60", want: "a:*", names: Names{Locks: []string{"a:*"}}},
		"named, but data":     {commands: "SET a:1 5; INCR a:2", names: Names{Locks: []string{"a:*"}}},
		"ignored":             {commands: take + renew, names: Names{Ignore: []string{"a:*"}}},
		"cache":               {commands: "GET a:1; " + take + "GET a:1; DEL a:1"},
		"mark":                {commands: "SETNX a:1 yes; EXPIRE a:1 60; SETNX a:1 yes; EXPIRE a:1 61; SETNX a:1 yes; EXPIRE a:1 62"},
		"mark, cleaned up":    {commands: "SET a:1 yes NX EX 86400; SET a:1 yes NX EX 86400; DEL a:1"},
		"stored reply":        {commands: take + "SET a:1 done EX 60; DEL a:1"},
		"script as cache":     {commands: store + store + `EVAL "redis.call('del', KEYS[1])" 1 a:1`},
		"after many refusals": {commands: "SET b:1 other-owner EX 60; " + strings.Repeat(script+"b:1 owner-123456; ", 2*maxProbes) + script + "a:1 owner-123456; " + releaseLine + "a:1 owner-123456", want: "a:*"},
		"rate limit":          {commands: limit + limit + "DEL a:1"},
	} {
		t.Run(name, func(t *testing.T) {
			defer server.FlushAll(t.Context())
			w := openWatcher(t, server.Addr, c.names, time.Hour)
			for command := range strings.SplitSeq(c.commands, "; ") {
				if name == "field" { // one connection sets and deletes
					talk(t, w.redis[0].addr, strings.Split(c.commands, "; ")...)
					break
				}
				talk(t, w.redis[0].addr, command)
			}
			got := ""
			for _, l := range w.Locks() {
				got += l.Pattern
			}
			if got != c.want {
				t.Errorf("locks %q, want %q", got, c.want)
			}
		})
	}
}

func setMarks(t testing.TB, w *Watcher, from, n int) {
	commands := make([]string, n)
	for i := range commands {
		commands[i] = fmt.Sprintf("SET seen:%d 1 NX PX 100", from+i)
	}
	talk(t, w.redis[0].addr, commands...)
}

func TestWatchForgets(t *testing.T) {
	t.Parallel()
	w := openWatcher(t, redistest.Start(t).Addr, Names{}, 100*time.Millisecond)
	setMarks(t, w, 0, 100)
	stalltest.Until(t, "the expired keys are forgotten", func() bool {
		c := w.listener.snapshot()
		return len(c.Holds)+len(c.locks)+len(c.Writes) == 0
	})
}

// A flood of marks must not hide a lock.
func TestWatchSamplesMarks(t *testing.T) {
	t.Parallel()
	w := openWatcher(t, redistest.Start(t).Addr, Names{}, time.Hour)
	setMarks(t, w, 0, 2*maxOfKind)
	talk(t, w.redis[0].addr, "SET lock:1 me NX EX 60", releaseLine+"lock:1 me")
	if n, locks := len(w.listener.snapshot().locks), w.Locks(); n != maxOfKind+1 || len(locks) != 1 {
		t.Errorf("%d keys are followed, and the locks are %+v", n, locks)
	}
}

// BenchmarkWatchMemory reports the memory of the process after many expiring keys, and after ten
// times as many.
func BenchmarkWatchMemory(b *testing.B) {
	w, batch := openWatcher(b, redistest.Start(b).Addr, Names{}, 2*time.Second), 10_000
	var m runtime.MemStats
	for i := 1; i <= 400; i++ {
		setMarks(b, w, i*batch, batch)
		if i == 40 || i == 400 {
			runtime.ReadMemStats(&m)
			b.ReportMetric(float64(m.Sys)/1e6, fmt.Sprintf("MB-after-%d", i*batch))
		}
	}
}
