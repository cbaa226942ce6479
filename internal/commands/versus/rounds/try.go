package rounds

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/commands/versus/search"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history"
	"lockchaos/internal/report/page"
	"lockchaos/workloads/workload"
)

// try is what the table takes from one try of a run.
type try struct {
	*results.Assessment
	of *search.Attempt
	// doubt says why the try proves nothing. busy is set if the machine is the reason.
	doubt string
	busy  bool
	// stalled is set if the machine was slow, which may be why the try is inconclusive.
	stalled bool
	// close is set if the try proves its answer, but a calmer one may find a failure that it missed.
	close bool

	Answer result.Answer
	result.Event
	// See result.Cell and result.Data.
	Damage                    int
	TokensFell, RefusedHolder bool
	known                     *results.KnownBug
	evidence                  *hammer.Exhibit

	tokens bool // a grant had a token
}

func (x *try) page() string { return path.Join(filepath.ToSlash(x.Path()), page.File) }

const tooBusy = "the machine was too busy"

// examine reads a try of one of the runs of a cell.
func (c *cell) examine(of *search.Attempt, a *results.Assessment) *try {
	x := &try{Assessment: a, of: of, Answer: result.OneHolder, doubt: a.Error}
	if a.Error != "" {
		return x
	}
	h, err := history.Open(results.HistoryPath(a.Dir))
	if err != nil {
		x.doubt = err.Error()
		return x
	}
	c.judge(x, checker.FirstHoldIn(h))
	if x.Answer.Failed() && a.Guard == workload.None {
		x.evidence = hammer.ExhibitOf(h, a.Verdict)
	}
	return x
}

// read takes from a verdict what the machine cannot have caused.
func (x *try) read(v *checker.Verdict) {
	x.Answer, x.Event = result.AnswerOf(v)
	for _, f := range v.Findings {
		switch {
		case f.Excused:
		case f.ID == checker.TokenRegression:
			x.TokensFell = true
		case f.ID == checker.RefusedHolder:
			x.RefusedHolder = true
		case checker.Damage(f.ID):
			x.Damage += max(f.Count, 1)
		}
	}
}

func (c *cell) judge(x *try, m checker.FirstHold) {
	x.read(x.Verdict)
	if c.Column.Caveats == nil {
		c.Column.Caveats = x.Verdict.Caveats
	}
	x.tokens, x.stalled = m.HasTokens, m.StallInRun > c.Settings.TTL/20
	const leastMoved = 10 // a run without a grant has no verdict, so the answer needs these acquires
	switch {
	case m.Moved >= leastMoved:
		x.Answer = result.NeverGranted
		x.Story = fmt.Sprintf("Nobody got the lock. In %d acquires, the masters without its slot answered MOVED.", m.Moved)
	case x.Disturbed():
		x.doubt, x.busy = x.Verdict.Disturbed, true
	case len(x.Verdict.Reasons) > 0:
		x.doubt = x.Verdict.Reasons[0]
	case x.Doubted():
		x.doubt = x.Trust.Doubts[0]
	default:
		c.judgeWorst(x, m)
	}
}

// judgeWorst checks that the run met its moment. At the end of its lease, the holder has only a tenth of the
// TTL left. A longer stall can hide a failure, or make the holder late, although the checker accepts it.
func (c *cell) judgeWorst(x *try, m checker.FirstHold) {
	if !m.Contended && !(m.Refused && x.of.MayRefuse) {
		x.doubt = "no competing worker asked for the lock while w1 had it"
		return
	}
	grantedTwice := slices.ContainsFunc(x.Verdict.Findings, func(f checker.Finding) bool { return f.ID == checker.DoubleGrant })
	if x.Answer.Failed() && x.of.OnAllNodes && m.Nodes < c.Column.System.Nodes && m.Nodes > 0 {
		x.doubt, x.busy = tooBusy+": w1 got the lock on too few nodes for this row", true
		return
	}
	s := x.of.Settings
	stalled := m.Stall > s.TTL-s.Hold()
	switch {
	case x.Answer.Failed():
		x.known = c.knownBug(x)
		if stalled && !grantedTwice && !x.of.KeptAway {
			x.doubt, x.busy = tooBusy+" for the end of the lease", true
		}
	case x.Guard != workload.None: // the lock alone has failed, so this run should have given the guard work
		x.close = x.Verdict.Counts.Refused == 0
	default:
		savedBySlowFailover := x.of.MayRefuse && !m.Refused
		x.close = stalled && len(x.of.Scenario.Faults) > 0 || savedBySlowFailover || m.ToldInTime
	}
}

// knownBug returns the bug of the library that misled a holder. Each holder here checks its lease, so unless a
// fault keeps it away, it can be stale only if its library tells it too late.
func (c *cell) knownBug(x *try) *results.KnownBug {
	isStale := slices.ContainsFunc(x.Verdict.Findings, func(f checker.Finding) bool { return f.ID == checker.StaleHolder })
	if !isStale || x.of.KeptAway {
		return nil
	}
	return knownbug.Find(knownbug.Sighting{Lock: c.Column.Lock, Finding: checker.StaleHolder})
}
