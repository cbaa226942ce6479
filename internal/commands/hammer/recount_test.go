package hammer

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
)

// The recount uses only what the workers saw, and the expiries that the servers set. It shares no code with the checker.

// claim is a grant as its worker saw it.
type claim struct {
	got, until time.Duration // until is the end of its lease, or its release
	used       time.Duration // the last reply of the resource
	wrote      time.Duration // 0 unless its write was accepted
	refused    bool
	worker     string
}

type recountedTry struct {
	kind           string
	start          time.Duration
	struck, repair time.Duration // repair is 0 if we do not repair it
	holder         *claim
	isWatched      bool
	hasHungWorker  bool // at the repair, a call of a worker had waited for over a second
}

// recount returns the outcome of each try of a saved run, by kind. It does not tell held from back.
func recount(t *testing.T, dir string) map[string][]trial.Outcome {
	t.Helper()
	h, err := history.Open(results.HistoryPath(dir))
	if err != nil {
		t.Fatal(err)
	}
	claims, tries := claimsAndTries(h)
	outcomes := map[string][]trial.Outcome{}
	for i, x := range tries {
		end := h.Events[len(h.Events)-1].T
		if i+1 < len(tries) {
			end = tries[i+1].start
		}
		later := slices.DeleteFunc(slices.Clone(claims), func(c *claim) bool { return c.got < x.struck || c.got > end })
		o := x.outcome(later, h.Header.TTL)
		if x.kind == "crash" && x.isWatched && o == trial.Broke { // the master has come back while a worker still waited for it
			outcomes["returning-master"], o = append(outcomes["returning-master"], o), trial.Down
		}
		outcomes[x.kind] = append(outcomes[x.kind], o)
	}
	return outcomes
}

func (x recountedTry) outcome(later []*claim, ttl time.Duration) trial.Outcome {
	busyUntil := x.holder.until
	if x.kind == "pause" || x.kind == "late-write" {
		busyUntil = x.holder.used
	}
	for _, c := range later {
		if c.got < busyUntil {
			return trial.Broke
		}
		busyUntil = max(busyUntil, c.until)
	}
	refusedSince, refusals := time.Duration(0), 0
	for _, c := range later {
		if c.used == 0 { // its lease was over before it read
			continue
		}
		if refusals >= 3 && c.got-refusedSince > ttl*3/4 && c.got > x.repair {
			return trial.Stuck
		}
		refusedSince, refusals = cmp.Or(refusedSince, c.got), refusals+1
		if !c.refused {
			refusedSince, refusals = 0, 0
		}
	}
	switch first := slices.IndexFunc(later, func(c *claim) bool { return c.wrote > 0 }); {
	case first < 0:
		return trial.Stuck
	case x.isWatched && x.hasHungWorker:
		return trial.Down
	case x.repair > 0 && (x.isWatched || x.kind == "pause" || x.kind == "late-write") && later[first].wrote > x.repair:
		return trial.Down
	}
	return trial.Held
}

func claimsAndTries(h *history.History) (claims []*claim, tries []*recountedTry) {
	byID, byHost := map[int64]*claim{}, map[string]*claim{}
	leaseEnds := map[string]time.Duration{} // by owner: on a busy machine, a claim may be old when it is recorded
	number, calling := 0, map[string]time.Duration{}
	for _, e := range h.Events {
		if e.Kind == history.Call {
			calling[e.Host] = e.T
		} else if e.Kind == history.Return || e.Kind == history.Exit {
			delete(calling, e.Host)
		}
		switch c := byID[e.Grant]; {
		case e.Kind == history.Record && e.Change.How == history.ChangeSet && e.Host != "":
			leaseEnds[e.Owner] = max(leaseEnds[e.Owner], e.Change.Until)
		case e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK:
			c = &claim{worker: e.Host, got: e.T, until: min(e.T+e.Validity, cmp.Or(leaseEnds[e.Owner], e.T+e.Validity))}
			byID[e.Op], byHost[e.Host] = c, c
			claims = append(claims, c)
		case e.Kind == history.Call && e.Do == history.Release:
			c.until = min(c.until, e.T)
		case e.Kind == history.Exit:
			byHost[e.Host].until = min(byHost[e.Host].until, e.T)
		case e.Kind == history.Return && (e.Do == history.Read || e.Do == history.Write):
			c.used = e.T
			c.refused = e.Result == history.Refused
			if e.Do == history.Write && e.Result == history.OK {
				c.wrote = e.T
			}
		case e.Fault != nil && e.Fault.Step == history.FaultStart:
			if e.Fault.Try != number {
				number = e.Fault.Try
				tries = append(tries, &recountedTry{kind: e.Fault.Row, start: e.T, isWatched: e.Fault.Watch})
			}
			x := tries[len(tries)-1]
			setsTheStage := e.Fault.Name == "cut-replication" || strings.HasPrefix(x.kind, "minority") && e.Fault.Name == "partition"
			if x.holder == nil && !setsTheStage {
				x.struck, x.holder = e.T, claims[len(claims)-1]
			}
		case e.Fault != nil && e.Fault.Step == history.FaultHeal:
			if x := tries[len(tries)-1]; slices.Contains([]string{"pause", "late-write", "crash", "crash-with-settings", "server-pause", "partition"}, x.kind) {
				x.repair = cmp.Or(x.repair, e.T)
				for worker, since := range calling {
					isCutOff := x.kind == "partition" && worker == x.holder.worker
					x.hasHungWorker = x.hasHungWorker || !isCutOff && e.T-since > time.Second
				}
			}
		}
	}
	return claims, tries
}

// checkRecount compares the trials of a row with the recount of its runs.
func checkRecount(t *testing.T, row *tally.Row, runs []string) {
	t.Helper()
	type result struct {
		kind    string
		outcome trial.Outcome
	}
	surplus := map[result]int{}
	for _, dir := range runs {
		for kind, outcomes := range recount(t, dir) {
			if tally.KindNamed(kind).OfDatabase { // it has no outcome for the lock
				continue
			}
			for _, o := range outcomes {
				surplus[result{kind, o}]--
			}
		}
	}
	for _, x := range row.Trials {
		o := x.Outcome
		if o != trial.Broke && o != trial.Stuck && o != trial.Down {
			o = trial.Held
		}
		surplus[result{x.Kind, o}] += x.N
	}
	for r, n := range surplus {
		if n != 0 {
			t.Errorf("%s, %s: the table has %+d tries of %s that are %s, beside the recount", row.Lock, row.Guard, n, r.kind, r.outcome)
		}
	}
}
