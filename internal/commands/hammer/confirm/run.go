package confirm

import (
	"path"
	"path/filepath"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/lists"
)

// run is one scenario of a cell with one guard.
type run struct {
	scenario *scenario.Scenario
	attempt  *search.Attempt
	guard    tally.Guard
	asked    int // the number of tries that were asked for
	tries    []*tally.SearchRun
}

// A run without a result gets maxTries. It gets more while the machine is the reason.
const (
	maxCloseTries = 4
	maxTries      = 3
	maxBusyTries  = 7
)

func (r *run) key() results.Key {
	return results.Key{Scenario: r.scenario.Name, Guard: r.guard.Name, Trial: 1}
}

// best returns the latest try with a result, or else the latest try, or nil.
func (r *run) best() (latest *tally.SearchRun) {
	for _, x := range r.tries {
		if latest == nil || latest.Doubt != "" || x.Doubt == "" {
			latest = x
		}
	}
	return latest
}

// again reports whether another try may give a better result.
func (r *run) again() bool {
	x := r.best()
	switch {
	case len(r.tries) < r.asked || x == nil: // this world cannot run the scenario
		return false
	case x.Doubt == "":
		return x.IsClose && r.asked < maxCloseTries
	}
	calm := lists.Count(r.tries, func(x *tally.SearchRun) bool { return !x.IsDisturbed && !x.IsStalled })
	return calm < maxTries && r.asked < maxBusyTries
}

// takes estimates how long the run takes on real servers.
func (r *run) takes() time.Duration {
	const start = time.Second
	s := r.attempt.Settings
	if r.attempt.Scenario.Lock.Watchdog {
		return start + s.Lasts() + s.TTL
	}
	return start + s.TTL + 2*s.Cycle()
}

// judged returns the checker's verdict on a try, with its evidence.
func (r *run) judged(a *results.Assessment) *tally.SearchRun {
	x := &tally.SearchRun{Condition: r.attempt.Condition, Page: path.Join(filepath.ToSlash(a.Path()), page.File)}
	if x.Doubt = a.Error; a.Error != "" {
		return x
	}
	h, err := history.Open(results.HistoryPath(a.Dir))
	if err != nil {
		x.Doubt = err.Error()
		return x
	}
	x.Aimed = r.attempt.Judge(h, a.Verdict, !r.guard.IsNone())
	if x.IsToldLate {
		x.Known = knownbug.Find(knownbug.Sighting{Lock: r.scenario.Lock, Finding: checker.StaleHolder})
	}
	if x.Answer.Failed() && r.guard.IsNone() && len(a.Verdict.Incidents) > 0 {
		indexed, _ := facts.New(h) // the checker has read the same history
		x.Evidence = new(evidence.Of(indexed, a.Verdict).OfIncident(a.Verdict.Incidents[0]))
	}
	return x
}
