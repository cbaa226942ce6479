package hammer

import (
	"cmp"
	"testing"
	"time"

	"lockchaos/history"
	"lockchaos/results"
)

// claim is a grant as its worker saw it. The recount uses neither the checker nor the record of the servers.
type claim struct {
	id         int64
	got, until time.Duration // until is the end of its lease, or its release
}

// recount returns how many faults of each kind broke the lock of a saved run, and how many there were.
func recount(t *testing.T, dir string) (broken, faults map[string]int) {
	t.Helper()
	h, err := history.Open(results.HistoryPath(dir))
	if err != nil {
		t.Fatal(err)
	}
	type strike struct {
		kind   string
		at     time.Duration
		holder *claim
	}
	var strikes []strike
	var claims []*claim
	byHost, lastWrite := map[string]*claim{}, map[int64]time.Duration{}
	leaseEnds := map[string]time.Duration{} // by owner: on a busy machine, a claim may be old when it is recorded
	isCut := false
	for _, e := range h.Events {
		switch {
		case e.Kind == history.Record && e.Change.How == history.ChangeSet && e.Host != "":
			leaseEnds[e.Owner] = max(leaseEnds[e.Owner], e.Change.Until)
		case e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK:
			byHost[e.Host] = &claim{e.Op, e.T, min(e.T+e.Validity, cmp.Or(leaseEnds[e.Owner], e.T+e.Validity))}
			claims = append(claims, byHost[e.Host])
		case e.Kind == history.Call && e.Do == history.Release:
			byHost[e.Host].until = min(byHost[e.Host].until, e.T)
		case e.Kind == history.Return && e.Do == history.Write && (e.Result == history.OK || e.Result == history.Refused):
			lastWrite[e.Grant] = e.T
		case e.Fault != nil && e.Fault.Step == history.FaultStart:
			f := e.Fault
			kind := map[string]string{
				"pause-host": "pause", "hold": "late-write", "restart-node": "restart", "crash-node": "crash", "delay": "delay",
				"clock-jump": "clock-jump", "partitionsplit": "partition",
			}[f.Name+f.How]
			if kind == "restart" && isCut {
				kind = "minority-restart"
			}
			if kind != "" && f.By >= 0 {
				strikes = append(strikes, strike{kind, e.T, byHost[f.Targets[0][:2]]})
			}
			isCut = kind == "" && f.Name == "partition" && f.Targets[0][:2] != f.Targets[len(f.Targets)-1][:2]
		}
	}
	broken, faults = map[string]int{}, map[string]int{}
	for i, s := range strikes {
		end := time.Duration(1 << 62)
		if i+1 < len(strikes) {
			end = strikes[i+1].at
		}
		overlaps := false
		for k, second := range claims {
			if s.kind == "pause" || s.kind == "late-write" {
				overlaps = overlaps || second.got > s.holder.got && second.got < lastWrite[s.holder.id]
			} else if second.got > s.at && second.got < end {
				for _, first := range claims[max(0, k-50):k] {
					overlaps = overlaps || second.got < first.until
				}
			}
		}
		faults[s.kind]++
		if overlaps {
			broken[s.kind]++
		}
	}
	return broken, faults
}
