package faults

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

// everyone lists all members of the fake world.
var everyone = members{hosts: []string{"w1", "w2"}, nodes: []string{"n1", "n2", "n3", "s1", "s2"}}

var _ cluster.Failovers = (*world)(nil)

func (w *world) Master(context.Context) (string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.mode == refuses {
		return "", errWorld
	}
	return w.group.master, nil
}

// fakeGroup is a master and its replicas.
type fakeGroup struct {
	master    string
	masterHit bool // a fault has hit the master
	offset    int64
	reached   map[string]int64 // by replica
}

// AwaitFailover takes a second. Without a fault on the master, it never returns.
func (w *world) AwaitFailover(ctx context.Context, old string) (string, error) {
	w.mu.Lock()
	for name, l := range w.links {
		w.group.masterHit = w.group.masterHit || strings.HasSuffix(name, ">"+old) && l.drops()
	}
	struck := w.group.masterHit
	w.mu.Unlock()
	if _, err := w.do("await a failover from", old, "", false); err != nil {
		return "", err
	}
	if !struck {
		<-ctx.Done()
		return "", ctx.Err()
	}
	time.Sleep(time.Second) // in virtual time
	w.mu.Lock()
	defer w.mu.Unlock()
	w.group.master, w.group.masterHit = map[string]string{"n1": "n2", "n2": "n3", "n3": "n1"}[old], false
	return old + " was the master, " + w.group.master + " is", nil
}

func (l *link) drops() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.rules {
		if r.Drop {
			return true
		}
	}
	return false
}

// groupCommand answers the commands of replication faults. ok is false for other commands.
func (w *world) groupCommand(n string, args []any) (reply any, err error, ok bool) {
	words := strings.TrimSpace(fmt.Sprintln(args...))
	switch {
	case w.mode == refuses:
		return nil, nil, false
	case words == "INFO replication":
		return w.info(n), nil, true
	case strings.HasPrefix(words, "SET "+replicationProbe), strings.HasPrefix(words, "SENTINEL "):
		_, err := w.do(words, n, "OK", false)
		w.mu.Lock()
		defer w.mu.Unlock()
		if args[0] == "SET" {
			w.group.offset += 10
		} else {
			w.group.masterHit = w.group.masterHit || w.mode != idle
		}
		return "OK", err, true
	}
	return nil, nil, false
}

func (w *world) info(n string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n == w.group.master {
		return fmt.Sprintf("role:master\r\nmaster_repl_offset:%d\r\n", w.group.offset)
	}
	if l := w.links[n+">"+w.group.master]; l == nil || !l.drops() {
		w.group.reached[n] = w.group.offset
	}
	return fmt.Sprintf("role:slave\r\nmaster_link_status:up\r\nslave_repl_offset:%d\r\n", w.group.reached[n])
}

// Each way to cause a failover is proved if it works. An isolated master is cut off from all nodes
// and hosts, except the hosts that stay with it. These hosts are cut off from all other members,
// too.
func TestFailoverWays(t *testing.T) {
	for _, c := range []struct {
		spec, mode string
		want       string // the expected steps of the fault
		cut        string
	}{
		{"how: kill", honest, "start proved heal healed", ""},
		{"how: command", honest, "start proved heal healed", ""},
		{"how: isolate, hosts: [w1]", honest, "start proved heal healed",
			"n1>n2 n1>n3 n1>s1 n1>s2 n2>n1 n3>n1 s1>n1 s2>n1 w1>n2 w1>n3 w1>s1 w1>s2 w2>n1"},
		{"how: kill", idle, "start unproved heal error", ""},
		{"how: command", idle, "start unproved heal healed", ""},
		{"how: isolate", idle, "start unproved heal error", ""}, // no link is cut, so bytes cross
		{"how: isolate, hosts: [w1]", leaky, "start proved heal error", ""},
		{"how: kill", mute, "start proved heal error", ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := parse(t, "faults: [{fault: failover, "+c.spec+", from: after w1 read, until: after w1 wrote}]")
			w := newWorld(c.mode)
			s, err := NewSchedule(w, w, Fill(p.Faults, everyone.hosts, nil, everyone.nodes), nil)
			if err != nil {
				t.Fatal(err)
			}
			w.playAll(t.Context(), s, []string{"w1: read sends wrote"})
			if got := strings.Join(w.steps("f1"), " "); got != c.want {
				t.Errorf("%s, in a world that %s: %s, want %s\n%s", c.spec, c.mode, got, c.want, w)
			}
			// The only target is the master n1, not the host that stays with it. The start has no target yet.
			for _, e := range w.events {
				if got := strings.Join(e.Targets, " "); (e.Step == history.FaultStart) != (got == "") || got != "" && got != "n1" {
					t.Errorf("%s, in a world that %s: %s of %q", c.spec, c.mode, e.Step, got)
				}
			}
			for _, way := range strings.Fields(c.cut) {
				if !strings.Contains(w.String(), "drop both "+way+"\n") {
					t.Errorf("%s: %s is not cut", c.spec, way)
				}
			}
			if n := strings.Count(w.String(), "drop both "); c.cut != "" && n != len(strings.Fields(c.cut)) {
				t.Errorf("%s: %d links are cut, want %s\n%s", c.spec, n, c.cut, w)
			}
		})
	}
}

// A node that is no replica, or that does not follow its master, cannot be cut off.
func TestCutReplicationOfTheMaster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(honest)
		p := parse(t, `faults: [{fault: cut-replication, nodes: [n1], from: after w1 read, until: after w1 wrote}]`)
		s, err := NewSchedule(w, w, p.Faults, nil)
		if err != nil {
			t.Fatal(err)
		}
		w.playAll(t.Context(), s, []string{"w1: read wrote"})
		if steps := w.steps("f1"); has(steps, history.FaultProved) || !has(steps, history.FaultUnproved) {
			t.Errorf("%v, want unproved", steps)
		}
	})
}

// lateWriteWorld is a world in which a client writes just before links are cut. A replica receives
// this write after the cut.
type lateWriteWorld struct {
	*world
	cut time.Time
}

func (w *lateWriteWorld) Link(host, node string) cluster.Link {
	w.mu.Lock()
	if w.cut.IsZero() {
		w.cut = time.Now()
		w.group.offset += 10
	}
	w.mu.Unlock()
	return w.world.Link(host, node)
}

func (w *lateWriteWorld) Command(ctx context.Context, n string, args ...any) (any, error) {
	w.mu.Lock()
	if !w.cut.IsZero() && time.Since(w.cut) >= silenceTime/2 {
		w.group.reached[n] = max(w.group.reached[n], 10)
	}
	w.mu.Unlock()
	return w.world.Command(ctx, n, args...)
}

// A replica that receives an earlier write after the cut is still proved to be cut off.
func TestCutReplicationWithAWriteUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &lateWriteWorld{world: newWorld(honest)}
		p := parse(t, `faults: [{fault: cut-replication, nodes: [n2], from: after w1 read, until: after w1 wrote}]`)
		s, err := NewSchedule(w, w, p.Faults, nil)
		if err != nil {
			t.Fatal(err)
		}
		w.playAll(t.Context(), s, []string{"w1: read wrote"})
		if steps := strings.Join(w.steps("f1"), " "); steps != "start proved heal healed" {
			t.Errorf("%s\n%s", steps, w)
		}
	})
}
