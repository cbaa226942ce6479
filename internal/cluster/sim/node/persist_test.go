package node

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// synced sleeps until the next whole second.
func synced() {
	now := time.Now()
	time.Sleep(now.Truncate(time.Second).Add(time.Second).Sub(now))
}

func TestCrash(t *testing.T) {
	for _, c := range []struct {
		persistence    string
		crash, noPower any // the value of a recently written key after a crash, and after a power loss
	}{
		{"", nil, nil},
		{PersistNone, nil, nil},
		{PersistSnapshots, nil, nil},
		{PersistEverySec, "v", nil},
		{PersistAlways, "v", "v"},
	} {
		bubble(t, c.persistence+" killed", func(t *testing.T) {
			n := New(Options{Persistence: c.persistence})
			n.Do("SET", "k", "v")
			n.Crash()
			n.Start()
			want(t, n, c.crash, "GET", "k")
		})
		bubble(t, c.persistence+" without power", func(t *testing.T) {
			n := New(Options{Persistence: c.persistence})
			n.Do("SET", "k", "v")
			n.PowerLoss()
			n.Start()
			want(t, n, c.noPower, "GET", "k")
		})
		bubble(t, c.persistence+" killed, then without power", func(t *testing.T) {
			n := New(Options{Persistence: c.persistence})
			n.Do("SET", "k", "v")
			n.Crash()
			n.PowerLoss()
			n.Start()
			want(t, n, c.noPower, "GET", "k")
		})
	}
}

func TestEverySecond(t *testing.T) {
	everySec := Options{Persistence: PersistEverySec}
	bubble(t, "writes before the last whole second survive", func(t *testing.T) {
		n := New(everySec)
		n.Do("SET", "s", "old")
		n.Do("RPUSH", "l", 1, 2)
		n.Do("HSET", "h", "f", "old")
		n.Do("SET", "gone", "x")
		n.Do("SET", "ttl", "x", "PX", 100_000)
		before := dump(n)
		synced()
		n.Do("SET", "s", "new")
		n.Do("SET", "s", "newer")
		n.Do("RPUSH", "l", 3)
		n.Do("LPUSH", "l", 0)
		n.Do("HSET", "h", "f", "new", "g", "new")
		n.Do("HDEL", "h", "f")
		n.Do("DEL", "gone")
		n.Do("PERSIST", "ttl")
		n.Do("SET", "fresh", 1)
		n.Do("INCR", "fresh")
		n.PowerLoss()
		n.Start()
		if got := dump(n); got != before {
			t.Errorf("after the loss of power:\n%s\nwant\n%s", got, before)
		}
	})
	bubble(t, "writes of the previous second survive", func(t *testing.T) {
		n := New(everySec)
		n.Do("SET", "k", "v")
		synced()
		n.PowerLoss()
		n.Start()
		want(t, n, "v", "GET", "k")
	})
	bubble(t, "a flush is undone, too", func(t *testing.T) {
		n := New(everySec)
		n.Do("SET", "k", "v")
		n.Do("HSET", "h", "f", 1)
		synced()
		n.Do("FLUSHALL")
		n.Do("SET", "k", "w")
		n.PowerLoss()
		n.Start()
		want(t, n, "v", "GET", "k")
		want(t, n, "1", "HGET", "h", "f")
	})
	bubble(t, "power is lost twice", func(t *testing.T) {
		n := New(everySec)
		n.Do("SET", "k", 1)
		synced()
		n.Do("SET", "k", 2)
		n.PowerLoss()
		n.Start()
		n.Do("SET", "k", 3)
		n.PowerLoss()
		n.Start()
		want(t, n, "1", "GET", "k")
	})
	// A real redis-server also syncs by its own clock.
	for name, c := range map[string]struct {
		move func(*Node)
		want any
	}{
		"a jump forward causes a sync":     {func(n *Node) { n.Jump(time.Hour) }, "v"},
		"a jump back delays the next sync": {func(n *Node) { n.Jump(-time.Hour); synced() }, nil},
		"a fast clock causes more syncs":   {func(n *Node) { n.SetRate(10); time.Sleep(200 * time.Millisecond) }, "v"},
	} {
		bubble(t, name, func(t *testing.T) {
			n := New(everySec)
			n.Do("SET", "k", "v")
			c.move(n)
			n.PowerLoss()
			n.Start()
			want(t, n, c.want, "GET", "k")
		})
	}
}

func TestRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(Options{Name: "n1", Seed: 7, Persistence: PersistAlways})
		first := n.RunID()
		info, _ := n.Do("INFO").(string)
		if len(first) != 40 || !strings.Contains(info, "run_id:"+first+"\r\n") {
			t.Errorf("run id %q, INFO %q", first, info)
		}
		n.Do("SET", "k", "v", "PX", 60_000)
		sha := n.Do("SCRIPT", "LOAD", "return 1")
		n.Jump(time.Second)

		n.Crash()
		n.Crash()
		want(t, n, ErrDown, "PING")
		time.Sleep(2 * time.Second)
		n.Start()
		second := n.RunID()
		n.Start() // the node runs already, so this does nothing
		if n.RunID() != second || second == first {
			t.Errorf("run ids %s, %s, %s", first, second, n.RunID())
		}
		want(t, n, int64(57_000), "PTTL", "k") // the clock still runs, one second ahead
		want(t, n, errNoScript, "EVALSHA", sha, 0)

		same := New(Options{Name: "n1", Seed: 7})
		if same.RunID() != first || New(Options{Name: "n2", Seed: 7}).RunID() == first || New(Options{Name: "n1", Seed: 8}).RunID() == first {
			t.Error("run ids do not depend on exactly the name and the seed")
		}
	})
}

func TestUnknownPersistence(t *testing.T) {
	defer func() {
		if r := recover(); r == nil || !strings.Contains(r.(string), `"sometimes"`) {
			t.Errorf("got %v", r)
		}
	}()
	New(Options{Persistence: "sometimes"})
}

func TestSnapshotsFollowTheSavePoints(t *testing.T) {
	for _, c := range []struct {
		writes int
		after  time.Duration
	}{{1, time.Hour}, {98, time.Hour}, {100, 5 * time.Minute}, {10_000, time.Minute}} {
		for wait, kept := range map[time.Duration]any{c.after - time.Second: nil, c.after + time.Second: "old"} {
			bubble(t, fmt.Sprint(c.writes, " writes and ", wait), func(t *testing.T) {
				n := New(Options{Persistence: PersistSnapshots})
				for range c.writes {
					n.Do("SET", "k", "old")
				}
				time.Sleep(wait)
				n.Do("SET", "k", "new")
				n.Crash()
				n.Start()
				want(t, n, kept, "GET", "k")
				n.LoseDisk()
				n.Start()
				n.Crash()
				n.Start()
				want(t, n, nil, "GET", "k")
			})
		}
	}
}
