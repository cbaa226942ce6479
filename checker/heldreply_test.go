package checker

import (
	"testing"
	"time"

	"lockchaos/internal/history"
)

// A stall cannot explain an answer that surely came after the end of the lease.
func TestHeldReplyOnBusyMachine(t *testing.T) {
	for held, want := range map[time.Duration]int{900: 0, 1200: 1} {
		h := &history.History{Complete: true, Header: history.Header{
			World: "local", Stepped: true, TTL: time.Second, Quorum: 1, Workload: "counter", Guard: "none", Discipline: history.ChecksLease,
		}}
		add := func(ms time.Duration, e history.Event) {
			e.Seq, e.T, e.Lock = int64(len(h.Events)+1), ms*time.Millisecond, "lock"
			h.Events = append(h.Events, e)
		}
		fault := func(ms time.Duration, step string, effects ...string) {
			add(ms, history.Event{Kind: history.Fault, Fault: &history.FaultStep{ID: "f1", Step: step, Op: 1, Targets: []string{"w1>n1"}, Effects: effects}})
		}
		add(0, history.Event{Kind: history.Record, Node: "n1", Change: &history.Change{How: history.ChangeFound}})
		add(1, history.Event{Kind: history.Call, Do: history.Acquire, Host: "w1", Op: 1})
		add(2, history.Event{Kind: history.Record, Node: "n1", Host: "w1", Owner: "a", Change: &history.Change{How: history.ChangeSet, Sent: 2, Until: 1002 * time.Millisecond}})
		fault(3, history.FaultStart, history.DelaysMessages)
		fault(3, history.FaultProved)
		fault(held, history.FaultHeal)
		fault(held, history.FaultHealed)
		add(held+150, history.Event{Kind: history.Return, Do: history.Acquire, Host: "w1", Op: 1, Grant: 1, Owner: "a", Result: history.OK})
		add(held+250, history.Event{Kind: history.Stall, Value: int64(250 * time.Millisecond)})
		add(held+250, history.Event{Kind: history.End})
		if v, err := Judge(h); err != nil || len(v.LibraryFaults()) != want {
			t.Errorf("held for %d ms: %+v, %v", held, v, err)
		}
	}
}
