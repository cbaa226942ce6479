package table

import (
	"cmp"
	"math"
	"path"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/history"
	"lockchaos/inventory"
	"lockchaos/locks"
	"lockchaos/report/page"
	"lockchaos/results"
	"lockchaos/workloads/workload"
)

// try is what the table takes from one try of a run.
type try struct {
	*results.Assessment
	of *attempt
	// doubt says why the try proves nothing. busy is set if the machine is the reason.
	doubt string
	busy  bool
	// stalled is set if the machine was slow, which may be why the try is inconclusive.
	stalled bool
	// close is set if the try proves its answer, but a calmer one may find a failure that it missed.
	close bool

	answer       Answer
	story        string
	known        *results.KnownBug // see Cell.Known
	damage       int
	tokens, fell bool
	refused      bool // see Data.RefusedHolder
	traffic      *Traffic
}

func (x *try) page() string { return path.Join(filepath.ToSlash(x.Path()), page.File) }

const tooBusy = "the machine was too busy"

// examine reads a try of one of the runs of a cell. of is nil for a run under traffic.
func (c *Cell) examine(of *attempt, a *results.Assessment) *try {
	x := &try{Assessment: a, of: of, answer: OneHolder, doubt: a.Error}
	if a.Error != "" {
		return x
	}
	h, err := history.Open(results.HistoryPath(a.Dir))
	if err != nil {
		x.doubt = err.Error()
		return x
	}
	c.judge(x, h)
	return x
}

func (c *Cell) judge(x *try, h *history.History) {
	x.note(x.Verdict, h)
	if c.lock.Caveats == nil {
		c.lock.Caveats = x.Verdict.Caveats
	}
	x.tokens = slices.ContainsFunc(h.Events, func(e history.Event) bool { return granted(e) && e.Token > 0 })
	x.stalled = stallsOf(h).worst(0, math.MaxInt64) > c.lock.settings.TTL/20
	story := neverGranted(h)
	switch {
	case story != "":
		x.answer, x.story = NeverGranted, story
	case x.Disturbed():
		x.doubt, x.busy = x.Verdict.Disturbed, true
	case len(x.Verdict.Reasons) > 0:
		x.doubt = x.Verdict.Reasons[0]
	case x.Doubted():
		x.doubt = x.Trust.Doubts[0]
	case x.of == nil:
		c.judgeTraffic(x, h)
	default:
		c.judgeWorst(x, h)
	}
}

// note takes the findings that the machine cannot have caused.
func (x *try) note(v *checker.Verdict, h *history.History) {
	for _, f := range v.Findings {
		if f.Excused || onlyOnServers(f, h) {
			continue
		}
		x.fell = x.fell || f.ID == checker.TokenRegression
		x.refused = x.refused || refusesHolder(f)
		if checker.Damage(f.ID) {
			x.damage += max(f.Count, 1)
		}
		if answer := answerOf(f.ID); answer.worse(x.answer) {
			x.answer, x.story = answer, f.Words
		}
	}
}

// onlyOnServers reports whether a double grant had only one client that relied on the lock. A master that is cut off
// may extend a lease whose holder gets no confirmation, and so stops at its earlier deadline. The history has the
// deadlines only of a built-in lock: a library may renew by itself.
func onlyOnServers(f checker.Finding, h *history.History) bool {
	isOnePair := f.ID == checker.DoubleGrant && len(f.Grants) > 0 && f.More == 0
	if !isOnePair || h.Header.System == locks.External || h.Header.Discipline != history.ChecksLease {
		return false
	}
	var deadline time.Duration
	unconfirmed := false
	for _, e := range h.Events {
		isLease := e.Kind == history.Return && e.Grant == f.Grants[0] && (e.Do == history.Acquire || e.Do == history.Extend)
		switch {
		case !isLease:
		case e.Result != history.OK:
			unconfirmed = true
		case e.Validity == 0: // it lasts as long as a session
			return false
		default:
			deadline = e.T + e.Validity
		}
	}
	return unconfirmed && deadline < f.At
}

func (c *Cell) judgeTraffic(x *try, h *history.History) {
	x.traffic = trafficOf(h, c.lock, c.lasting)
	x.traffic.Page = x.page()
	if x.traffic.disturbed(stallsOf(h), c.lock.settings) {
		x.doubt, x.busy, x.traffic = tooBusy+" to measure the outage", true, nil
	}
}

// judgeWorst checks that the run met its moment. At the end of its lease, the holder has only a tenth of the
// TTL left. A longer stall can hide a failure, or make the holder late, although the checker accepts it.
func (c *Cell) judgeWorst(x *try, h *history.History) {
	m := momentOf(h)
	if !m.contended && !(m.refused && x.of.mayRefuse) {
		x.doubt = "no rival asked for the lock while w1 had it"
		return
	}
	grantedTwice := slices.ContainsFunc(x.Verdict.Findings, func(f checker.Finding) bool { return f.ID == checker.DoubleGrant })
	if x.answer.failed() && x.of.onAllNodes && m.nodes < c.lock.System.Nodes && m.nodes > 0 {
		x.doubt, x.busy = tooBusy+": w1 got the lock on too few nodes for this row", true
		return
	}
	s := x.of.settings
	stalled := stallsOf(h).worst(m.from, m.to+s.TTL/10) > s.TTL-s.hold()
	switch {
	case x.answer.failed():
		x.known = c.knownBug(x)
		if stalled && !grantedTwice && !x.of.keptAway {
			x.doubt, x.busy = tooBusy+" for the end of the lease", true
		}
	case x.Guard != workload.None: // the lock alone has failed, so this run should have given the guard work
		x.close = x.Verdict.Counts.Refused == 0
	default:
		savedBySlowFailover := x.of.mayRefuse && !m.refused
		x.close = stalled && len(x.of.scenario.Faults) > 0 || savedBySlowFailover || m.toldInTime
	}
}

// knownBug returns the bug of the library that misled a holder. Each holder here checks its lease, so unless a
// fault keeps it away, it can be stale only if its library tells it too late.
func (c *Cell) knownBug(x *try) *results.KnownBug {
	isStale := slices.ContainsFunc(x.Verdict.Findings, func(f checker.Finding) bool { return f.ID == checker.StaleHolder })
	if !isStale || x.of.keptAway {
		return nil
	}
	return inventory.KnownFinding(c.lock.Lock.System, checker.StaleHolder)
}

// moment describes the first hold of w1.
type moment struct {
	from, to   time.Duration
	nodes      int  // how many nodes had the lock of w1 when a rival asked
	contended  bool // a rival asked for the lock meanwhile
	toldInTime bool // w1 had no deadline of its own, and a rival got the lock: only a timely notice can stop w1
	refused    bool // w1 had asked in vain before w2 asked
}

func momentOf(h *history.History) moment {
	var m moment
	var nodes []string
	var first *history.Event // the first acquire of w1
	var holds, endless, failed, asked bool
	for _, e := range h.Events {
		own, asks := e.Host == w1[0], e.Kind == history.Call && e.Do == history.Acquire
		m.to = e.T
		switch {
		case own && e.Kind == history.Call && e.Do == history.Release:
			return m
		case own && granted(e):
			holds, endless, m.from = true, e.Validity == 0, e.T
		case granted(e):
			m.toldInTime = endless
		case own && asks:
			first = cmp.Or(first, &e)
		case own && e.Do == history.Acquire:
			failed = true
		case own && takesLock(e) && !m.contended && !slices.Contains(nodes, e.Node):
			nodes = append(nodes, e.Node)
			m.nodes = len(nodes)
		case asks && e.Host == w2Asks.Point.Host && !asked:
			const retrying = time.Second // a library may try again and again within one acquire
			asked, m.refused = true, !holds && (failed || first != nil && e.T-first.T > retrying)
		}
		m.contended = m.contended || holds && asks && !own
	}
	return m
}

func granted(e history.Event) bool {
	return e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK
}

// takesLock reports whether the command of a host set the lock on a node.
func takesLock(e history.Event) bool {
	return e.Kind == history.Record && e.Change.How == history.ChangeSet && e.Host != ""
}
