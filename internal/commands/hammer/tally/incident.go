package tally

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/history"
)

// Incident is all that went wrong around one fault, however many holders it has hit. Without a fault, it is all
// that went wrong around one holder.
type Incident struct {
	Kind  string `json:"kind"`
	Round int    `json:"round"`
	Run   string `json:"run"`
	// At is the grant of its first holder, and Until the end of its last hold.
	At    time.Duration `json:"at"`
	Until time.Duration `json:"until,omitempty"`
	// Rivals counts the grants that began while another worker had the lock. Lost is as in Harm.
	Rivals int   `json:"rivals"`
	Lost   int64 `json:"lost"`
	Exhibit
}

// The kinds of incident that no fault of the plan explains.
var (
	NoFault = &plan.Kind{
		Name: "none", Row: "both leases were valid", Noun: "overlap without a fault",
		About: "No server had failed, and the servers gave the lock to two workers.",
	}
	FalseClaim = &plan.Kind{
		Name: "false-claim", Row: "a client claimed too much", Noun: "false claim",
		About: "A client told its worker of a lease that no server had given.",
	}
	Overrun = &plan.Kind{
		Name: "overrun", Row: "the work outlasted the lease", Noun: "overrun",
		About: "A worker used the data after its lease had ended, and no fault had delayed it.",
	}
	Stall = &plan.Kind{
		Name: "stall", Row: "this machine stalled", Noun: "stall of this machine",
		About: "This machine kept a holder waiting past its lease, or a master past its failover.",
	}
)

// Unplanned returns the kinds of incident without a fault, in the order of an answer.
func Unplanned() []*plan.Kind { return []*plan.Kind{NoFault, Unseen, FalseClaim, Overrun, Stall} }

// KindNamed returns a kind of incident. A later release may have saved a kind that this one lacks.
func KindNamed(name string) *plan.Kind {
	for _, k := range slices.Concat(plan.Kinds(), Unplanned(), Causes(), []*plan.Kind{Failover, plan.Random}) {
		if k.Name == name {
			return k
		}
	}
	return &plan.Kind{Name: name, Row: name, Noun: name}
}

// One puts "a" or "an" before the noun of a kind.
func One(noun string) string {
	if strings.IndexAny(noun, "aeiou") == 0 {
		return "an " + noun
	}
	return "a " + noun
}

// conflict is an incident while it is collected.
type conflict struct {
	cause
	pair     // that of the first wrong write, or else the first
	from, to time.Duration
	rivals   map[*facts.Grant]bool
	wrong    *facts.Entry // the first write that made the data wrong
	lost     int64
}

// cause tells conflicts apart: by their fault, or without one by their first holder or their two masters.
type cause struct {
	kind    *plan.Kind
	fault   *fault
	holder  *facts.Grant
	masters string
	episode int // see episodes
}

// pair has two workers that had the lock at once. For a wrong write without an overlap, it has only first.
type pair struct{ first, rival *facts.Grant }

// part is the part that a grant has in a conflict.
type part struct {
	in *conflict
	pair
}

// incidents returns all of the run in their order, and marks each fault that broke the lock.
func (c *analyser) incidents() []*conflict {
	all, byGrant := c.conflicts()
	all = c.addWrongWrites(all, byGrant)
	slices.SortStableFunc(all, func(a, b *conflict) int { return cmp.Compare(a.from, b.from) })
	for _, x := range all {
		if x.fault != nil && x.fault.tookEffect() {
			x.fault.broke = true
		}
	}
	return all
}

// countIncidents sums up the incidents of each kind, and tells those that a row may keep.
func (c *analyser) countIncidents(n *Counts) {
	for _, x := range c.incidents() {
		kind := x.kind.Name
		n.Incidents[kind] = Harm{n.Incidents[kind].N + 1, n.Incidents[kind].Lost + x.lost}
		if x.rival != nil {
			n.TwoHolders++
		}
		isCounted := x.fault != nil && x.fault.broke && x.fault.seeksTwoHolders()
		if isCounted {
			n.Broken[kind]++
		}
		if isCounted && c.isHindered(x.fault) {
			n.HinderedBroken[kind]++
		}
		if x.kind == NoFault {
			c.addTwoLeases(n, x)
		}
		if n.Journal != nil && x.rival != nil {
			n.Journal.Overlaps = keep(n.Journal, n.Journal.Overlaps, x.overlap())
		}
		incident := Incident{Kind: kind, Round: c.Round, Run: c.Dir, At: x.from, Until: x.to, Rivals: len(x.rivals), Lost: x.lost}
		if n.wants(incident) {
			incident.Exhibit = c.exhibitOfIncident(x)
			n.Examples = append(n.Examples, incident)
		}
	}
}

// findHolds returns for each grant of the run how long it had the lock: until its valid lease or its work ended,
// whichever was later.
func (c *analyser) findHolds() []facts.Interval {
	all := make([]facts.Interval, len(c.r.Grants))
	for i, g := range c.r.Grants {
		all[i] = facts.Interval{Grant: i, Start: g.Returned(), End: g.Returned(), StartT: g.Got(), EndT: g.Got(), Shared: g.Reader()}
	}
	for _, s := range slices.Concat(c.working, c.lock.Promises) {
		if hold := &all[s.Grant]; s.End > hold.End {
			hold.End, hold.EndT = s.End, s.EndT
		}
	}
	return all
}

// conflicts groups the overlaps of work, and those of valid leases. byGrant has each grant that is in one of them.
func (c *analyser) conflicts() (all []*conflict, byGrant map[*facts.Grant]*part) {
	holds := c.holds
	byGrant = map[*facts.Grant]*part{}
	known := map[cause]*conflict{}
	pairs := c.pairs()
	episodes := c.episodes(pairs)
	for _, p := range pairs {
		why := c.causeOf(p, holds[p.first.Index], episodes)
		x := known[why]
		if x == nil {
			x = &conflict{cause: why, pair: p, from: p.first.Got(), rivals: map[*facts.Grant]bool{}}
			known[why], all = x, append(all, x)
		}
		x.from = min(x.from, p.first.Got())
		x.to = max(x.to, holds[p.first.Index].EndT, holds[p.rival.Index].EndT)
		x.rivals[p.rival] = true
		both := &part{x, p}
		if old := byGrant[p.first]; old == nil || old.first != p.first {
			byGrant[p.first] = both
		}
		byGrant[p.rival] = cmp.Or(byGrant[p.rival], both)
	}
	return all, byGrant
}

func (c *analyser) pairs() []pair {
	mayShare := func(p pair) bool { // a third holder, who works without a lease, is the one too many
		_, _, bothValid := facts.Overlap(p.first.Promise, p.rival.Promise)
		return bothValid && c.r.Shared()
	}
	return append(c.excess(c.lock.Promises), slices.DeleteFunc(c.excess(c.working), mayShare)...)
}

func (c *analyser) excess(intervals []facts.Interval) (all []pair) {
	for rival, open := range c.r.Admits(intervals).Excess {
		for _, first := range open {
			all = append(all, pair{c.r.Grants[first.Grant], c.r.Grants[rival.Grant]})
		}
	}
	return all
}

// causeOf says why two workers had the lock.
func (c *analyser) causeOf(p pair, hold facts.Interval, episodes periods) cause {
	if c.isRandom {
		return c.randomCause(p, hold, episodes)
	}
	for _, f := range c.faults {
		if f.struck(p.first) {
			return cause{kind: f.kind, fault: f}
		}
	}
	if c.isOnUsersServer() {
		return c.unseenCause(p, hold, episodes)
	}
	f := c.activeFault(p.first.Called(), p.rival.Returned())
	if _, _, bothValid := facts.Overlap(p.first.Promise, p.rival.Promise); !bothValid {
		return c.causeWithoutLease(p, hold, f)
	}
	hasSplitBrain := c.hasSplitBrain(p)
	if failover := c.failoverBefore(p.rival); hasSplitBrain && failover != nil { // two masters may outlast their fault
		f = c.activeFault(facts.Pos(failover), facts.Pos(failover))
	}
	hitsServer := f != nil && !f.kind.OfHolder
	switch {
	case hasSplitBrain && (!hitsServer || f.kind == plan.Delay || f.kind == plan.ClockJump || f.kind == plan.MinorityClock):
		return cause{kind: Stall, masters: min(nodeOf(p.first), nodeOf(p.rival)) + max(nodeOf(p.first), nodeOf(p.rival))}
	case !hitsServer:
		return cause{kind: NoFault, holder: p.first}
	}
	return cause{kind: f.kind, fault: f}
}

// causeWithoutLease is for an overlap in which a worker had no valid lease. The active fault of a server counts, unless
// the worker was late by itself.
func (c *analyser) causeWithoutLease(p pair, hold facts.Interval, active *fault) cause {
	why := c.lateByItself(p.first, hold, p.rival.Got())
	if c.claimsFalsely(p.rival, p.rival.Got()) {
		why = cause{kind: FalseClaim, holder: p.rival}
	}
	hadNoGrant := !p.first.Held() || !p.rival.Held()
	wasCutShort := why.kind == Overrun && hold.EndT-hold.StartT < c.ttl() // as a session that could not be renewed
	if active != nil && !active.kind.OfHolder && (hadNoGrant || wasCutShort || why.kind == FalseClaim) {
		return cause{kind: active.kind, fault: active}
	}
	return why
}

// claimsFalsely reports whether a client that the checker has caught at false claims told of a lease that g lacked at
// some time.
func (c *analyser) claimsFalsely(g *facts.Grant, at time.Duration) bool {
	if !c.hasFalseClaims {
		return false
	}
	n := len(g.Promise)
	return n == 0 || g.Promise[n-1].EndT <= at && at < g.Got()+g.Ret().Validity
}

// lateByItself returns the cause for a holder that worked without a lease at some time, although no fault had delayed it.
func (c *analyser) lateByItself(g *facts.Grant, hold facts.Interval, at time.Duration) cause {
	if c.claimsFalsely(g, at) {
		return cause{kind: FalseClaim, holder: g}
	}
	if c.stalled(g.Call().T, hold.EndT) > c.r.Tolerance.Delay {
		return cause{kind: Stall, holder: g}
	}
	return cause{kind: Overrun, holder: g}
}

// hasSplitBrain reports whether two servers of one group gave the lock.
func (c *analyser) hasSplitBrain(p pair) bool {
	first, second := nodeOf(p.first), nodeOf(p.rival)
	return c.r.FailsOver() && first != "" && second != "" && first != second
}

// failoverBefore returns the first report of the last failover before a grant, or nil. A client may hear of it before
// the history does. The simulation reports none.
func (c *analyser) failoverBefore(g *facts.Grant) (first *history.Event) {
	for _, e := range c.r.Masters {
		isNew := first == nil || first.Node != e.Node
		if isNew && e.T <= g.Got()+c.r.Tolerance.Busy {
			first = e
		}
	}
	return first
}

// nodeOf returns the first server that gave a grant, or "". The record of a replica may come before that of its master.
func nodeOf(g *facts.Grant) string {
	for _, t := range g.Tenures {
		if !facts.ByNobody(t.Set) {
			return t.Node
		}
	}
	return ""
}

// addWrongWrites gives each wrong write to the conflict of its writer. A write without one is an incident by itself.
func (c *analyser) addWrongWrites(all []*conflict, byGrant map[*facts.Grant]*part) []*conflict {
	for _, e := range c.lock.Resource.Accepted {
		harm := c.harm(e)
		if harm == 0 || e.Grant == nil {
			continue
		}
		writer := byGrant[e.Grant]
		if writer == nil {
			hold, alone := c.holds[e.Grant.Index], pair{first: e.Grant}
			writer = &part{&conflict{cause: c.lateByItself(e.Grant, hold, hold.EndT), pair: alone, from: hold.StartT, to: hold.EndT}, alone}
			byGrant[e.Grant], all = writer, append(all, writer.in)
		}
		x := writer.in
		x.lost += harm
		if harm > 0 && x.wrong == nil {
			x.wrong, x.pair = e, writer.pair
		}
	}
	return all
}

// harm returns the number of updates that a write has undone, plus 1 if it has broken a rule of the workload. A late
// write that raises the value again gives a negative number.
func (c *analyser) harm(e *facts.Entry) (n int64) {
	x, rules := c.lock.Resource, c.r.Rules
	if !x.Expires {
		n = rules.Shown(x.Next(e.Event.Before, e)) - rules.Shown(e.Event.Value)
	}
	if c.brokenRule(e.Event) != "" {
		n++
	}
	return n
}

// brokenRule describes the damage of a write by the rules of the workload, or returns "".
func (c *analyser) brokenRule(write *history.Event) string {
	for _, rule := range c.r.Rules.Invariants {
		before, _ := rule.Broken(write.Before)
		if after, words := rule.Broken(write.Value); after > before && !rule.Cost {
			return words
		}
	}
	return ""
}
