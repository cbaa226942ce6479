package local

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// Data that was written before SyncNode survives a power cut, and later data does not. But a server
// that syncs each write loses nothing, and a server without persistence loses everything.
func TestCutPower(t *testing.T) {
	t.Parallel()
	for persistence, want := range map[string]struct{ before, after, proof string }{
		cluster.PersistNone:      {"", "", "nothing was on disk"},
		cluster.PersistSnapshots: {"", "", "only its last snapshot"},
		cluster.PersistEverySec:  {"kept", "", "bytes cut"},
		cluster.PersistAlways:    {"kept", "kept", "0 bytes"},
	} {
		t.Run(persistence, func(t *testing.T) {
			t.Parallel()
			c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: persistence}}})
			ctx := deadline(t)
			set(t, c, "n1", "before", "kept")
			if proof, err := c.SyncNode(ctx, "n1"); err != nil || proof == "" {
				t.Fatal(proof, err)
			}
			set(t, c, "n1", "after", "kept")
			id := c.RunID("n1")
			proof, err := c.CutPower(ctx, "n1")
			if err != nil || !strings.Contains(proof, "signal: killed") || !strings.Contains(proof, want.proof) {
				t.Fatal(proof, err)
			}
			if _, err := c.StartNode(ctx, "n1"); err != nil {
				t.Fatal(err)
			}
			if c.RunID("n1") == id {
				t.Error("the run id is the same")
			}
			if before, after := get(t, c, "n1", "before"), get(t, c, "n1", "after"); before != want.before || after != want.after {
				t.Errorf("before %q, after %q, want %+v", before, after, want)
			}
		})
	}
}

// CutPower cuts nothing if there is nothing to lose, if it comes too late, or without SyncNode.
func TestCutPowerWithoutEffect(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prepare func(*testing.T, *Cluster)
		want    string
		idle    bool
	}{
		"nothing written": {func(t *testing.T, c *Cluster) { syncNode(t, c) }, "nothing was written", true},
		"too late": {func(t *testing.T, c *Cluster) {
			syncNode(t, c)
			set(t, c, "n1", "k", "v")
			c.redis("n1").Synced.Until = time.Now()
		}, "late", true},
		"another file": {func(t *testing.T, c *Cluster) {
			syncNode(t, c)
			old, err := os.Stat(c.redis("n1").Synced.File)
			if err != nil {
				t.Fatal(err)
			}
			if err := wire.Client(&c.clients, c.redis("n1").Port.Addr()).BgRewriteAOF(deadline(t)).Err(); err != nil {
				t.Fatal(err)
			}
			stalltest.Until(t, "another file is there", func() bool {
				file, _, _ := c.redis("n1").Aof()
				now, err := os.Stat(file)
				return err == nil && !os.SameFile(now, old)
			})
		}, "started the new file", false},
		"never synced": {func(t *testing.T, c *Cluster) { set(t, c, "n1", "k", "v") }, "never synced its file", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cl := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: cluster.PersistEverySec}}})
			c.prepare(t, cl)
			file, size, err := cl.redis("n1").Aof()
			if err != nil {
				t.Fatal(err)
			}
			proof, err := cl.CutPower(deadline(t), "n1")
			if err == nil || !strings.Contains(err.Error(), c.want) || errors.Is(err, cluster.ErrIdle) != c.idle {
				t.Errorf("%q, %v: want an error with %q, idle: %v", proof, err, c.want, c.idle)
			}
			if st, err := os.Stat(file); err != nil || st.Size() != size {
				t.Errorf("the file had %d bytes and has now %v, %v", size, st, err)
			}
			if _, err := cl.StartNode(deadline(t), "n1"); err != nil {
				t.Error("start:", err)
			}
		})
	}
}

func syncNode(t *testing.T, c *Cluster) {
	t.Helper()
	if _, err := c.SyncNode(deadline(t), "n1"); err != nil {
		t.Fatal(err)
	}
}

// If the file is cut in the middle of a command, only this command is lost.
func TestCutWithinACommand(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: cluster.PersistEverySec}}})
	syncNode(t, c)
	set(t, c, "n1", "first", "v")
	_, size, err := c.redis("n1").Aof()
	if err != nil {
		t.Fatal(err)
	}
	set(t, c, "n1", "second", "v")
	c.redis("n1").Synced.Size = size + 7
	if proof, err := c.CutPower(deadline(t), "n1"); err != nil {
		t.Fatal(proof, err)
	}
	if _, err := c.StartNode(deadline(t), "n1"); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprintf("%q %q", get(t, c, "n1", "first"), get(t, c, "n1", "second")); got != `"v" ""` {
		t.Errorf("got %s", got)
	}
}

// INFO must show the current time, because Sync calculates the end of the second from it.
func TestServerClockIsFresh(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: cluster.PersistEverySec}}})
	for range 50 {
		asked := time.Now()
		second, into, err := c.redis("n1").SyncClock(deadline(t))
		if err != nil {
			t.Fatal(err)
		}
		if at := time.Unix(second, int64(into)); at.Before(asked.Add(-time.Millisecond)) {
			t.Fatalf("INFO was asked at %s and shows %s", asked, at)
		}
	}
}

// The server syncs by its own clock. A clock that was set before SyncNode does not matter. If the
// clock is set after SyncNode, or runs at another rate, nothing is cut.
func TestCutPowerByTheNodesClock(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before, after func(*testing.T, *Cluster)
		sync, cut     string // the expected errors; empty for no error
	}{
		"set before":      {before: func(t *testing.T, c *Cluster) { jump(t, c, 700*time.Millisecond) }},
		"set back before": {before: func(t *testing.T, c *Cluster) { jump(t, c, -300*time.Millisecond) }},
		"set meanwhile":   {after: func(t *testing.T, c *Cluster) { jump(t, c, 10*time.Second) }, cut: "its clock was set meanwhile"},
		"too fast":        {before: func(t *testing.T, c *Cluster) { setRate(t, c, 10) }, sync: redisserver.ErrRate.Error()},
		"right again":     {before: func(t *testing.T, c *Cluster) { setRate(t, c, 10); setRate(t, c, 1) }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cl := clocked(t, cluster.PersistEverySec)
			if c.before != nil {
				c.before(t, cl)
			}
			_, err := cl.SyncNode(deadline(t), "n1")
			if c.sync != "" {
				if err == nil || !strings.Contains(err.Error(), c.sync) {
					t.Errorf("sync: %v, want %q", err, c.sync)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			set(t, cl, "n1", "k", "v")
			if c.after != nil {
				c.after(t, cl)
			}
			proof, err := cl.CutPower(deadline(t), "n1")
			if c.cut == "" && err != nil || c.cut != "" && (err == nil || !strings.Contains(err.Error(), c.cut)) {
				t.Errorf("cut: %q, %v, want %q", proof, err, c.cut)
			}
		})
	}
}

// The server really syncs once a second. A write that WAITAOF has confirmed survives only if a sync was due.
func TestCutPowerAfterWAITAOF(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Persistence: cluster.PersistEverySec}}})
	ctx, conn := deadline(t), c.Direct("n1").Conn()
	defer conn.Close()
	if got := conn.ConfigGet(ctx, "appendfsync").Val(); got["appendfsync"] != cluster.PersistEverySec {
		t.Fatalf("the server runs with %v", got)
	}
	if err := conn.Do(ctx, "WAITAOF", 0, 0, 0).Err(); err != nil {
		t.Skip("the rest needs a newer server, as in make servers-test:", err)
	}
	syncNode(t, c)
	if err := errors.Join(conn.Set(ctx, "k", "v", 0).Err(), conn.Do(ctx, "WAITAOF", 1, 0, 0).Err()); err != nil {
		t.Fatal(err)
	}
	want := "v"
	if time.Now().Before(c.redis("n1").Synced.Until) {
		want = ""
	}
	proof, err := c.CutPower(ctx, "n1")
	if errors.Is(err, cluster.ErrIdle) {
		testtier.BeyondMachine(t, "the machine is too busy: "+err.Error())
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.StartNode(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	if got := get(t, c, "n1", "k"); got != want {
		t.Errorf("the key has %q, want %q: %s", got, want, proof)
	}
}
