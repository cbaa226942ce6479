package checker

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/internal/history"
)

// This file alone decides whether workers had a lock together.

// Incident is a time in which workers had a lock together: their leases were valid at once, or both used the resource.
// It has all such overlaps of one cause and one fault. A write that made the data wrong without an overlap is an
// incident, too.
type Incident struct {
	// Cause says why, for example CausePausedHolder. For two valid leases, it is the cause of their double-grant.
	Cause string `json:"cause"`
	Lock  string `json:"lock"`
	// Workers has the first holder and its rival, and Grants has their grants. These are the two behind the first wrong
	// write, or else the first two. Without an overlap, there is no rival.
	Workers []string `json:"workers"`
	Grants  []int64  `json:"grants"`
	// Masters has the servers that gave these grants, if they were two masters of one group.
	Masters []string `json:"masters,omitempty"`
	// Rivals counts the grants that began while another worker had the lock.
	Rivals int `json:"rivals"`
	// At is the time of the first grant, and Until the end of the last hold.
	At    time.Duration `json:"at"`
	Until time.Duration `json:"until"`
	// Second is the time of the rival's grant.
	Second time.Duration `json:"second_at,omitempty"`
	// Trial is the number of the trial that explains it. If that is 0, Unplanned says what does, for example NoFault.
	Trial     int    `json:"trial,omitempty"`
	Unplanned string `json:"unplanned,omitempty"`
	// Clash has the holds of both workers, if Porcupine finds no legal order for them.
	Clash *Clash `json:"clash,omitempty"`
	// Fault is the ID of the fault that explains the incident best. Faults has it first, and then each other active one.
	Fault  string   `json:"fault,omitempty"`
	Faults []string `json:"faults,omitempty"`
	// Lost is the harm: the updates that were undone, and the writes that broke a rule of the workload. A late write
	// that raises the value again counts as negative, so the incidents of a run add up to its loss.
	Lost int64 `json:"lost"`
	// Excused is as in Finding.
	Excused bool `json:"late,omitempty"`
	// Steps says how it came about, and what became of the data. Words has them as one paragraph. A verdict of 0.12.0 or
	// earlier has no steps.
	Steps chain.Chain `json:"steps,omitempty"`
	Words string      `json:"words"`
}

// Clash has a few holds for which Porcupine has found no legal order.
type Clash = oracle.Clash

// TwoHolders reports whether the incident has an overlap.
func (x Incident) TwoHolders() bool { return x.Rivals > 0 }

// TwoHolders reports whether workers had a lock together.
func (v *Verdict) TwoHolders() bool { return slices.ContainsFunc(v.Incidents, Incident.TwoHolders) }

// Causes returns why workers had a lock together, each cause once.
func (v *Verdict) Causes() (all []string) {
	for _, x := range v.Incidents {
		if x.TwoHolders() && !slices.Contains(all, x.Cause) {
			all = append(all, x.Cause)
		}
	}
	return all
}

// HadCompany returns each grant during which a later one also had the lock. With whenLate, that includes a holder that
// was still at work, although it then noticed its loss and skipped its write: work outside the resource has run twice.
func HadCompany(r *facts.Run, whenLate bool) map[*facts.Grant]bool {
	all := map[*facts.Grant]bool{}
	for _, l := range r.Locks {
		for _, p := range overlaps(r, l) {
			all[p.first] = true
		}
		grants := slices.SortedFunc(slices.Values(l.Grants), func(a, b *facts.Grant) int { return cmp.Compare(a.Got(), b.Got()) })
		for i := 1; whenLate && r.Permits() == 1 && i < len(grants); i++ {
			if first := grants[i-1]; len(first.Releases) > 0 && grants[i].Got() < first.Releases[0].Call.T {
				all[first] = true
			}
		}
	}
	return all
}

// pair has two grants that had the lock at once. For a wrong write without an overlap, it has only first.
type pair struct{ first, rival *facts.Grant }

func (p pair) bothValid() bool {
	_, _, ok := facts.Overlap(p.first.Promise, p.rival.Promise)
	return ok
}

// overlaps returns the pairs with valid leases, and then those that worked at once.
func overlaps(r *facts.Run, l *facts.Lock) []pair {
	excess := func(intervals []facts.Interval) (all []pair) {
		for rival, open := range r.Admits(intervals).Excess {
			for _, first := range open {
				all = append(all, pair{r.Grants[first.Grant], r.Grants[rival.Grant]})
			}
		}
		return all
	}
	leases := slices.DeleteFunc(excess(l.Promises), func(p pair) bool { return isOnlyOnServers(r, p) })
	work := slices.DeleteFunc(excess(r.Working(l)), func(p pair) bool {
		return r.Shared() && p.bothValid() // a third holder, who works without a lease, is the one too many
	})
	return append(leases, work...)
}

// isOnlyOnServers reports whether the first holder had given up a lease that the servers still kept. A master that is
// cut off may extend a lease whose holder gets no confirmation, and so stops at its earlier deadline. The history has
// the deadlines only of a built-in lock: a library may renew by itself.
func isOnlyOnServers(r *facts.Run, p pair) bool {
	g := p.first
	isUnconfirmed := func(o *facts.Op) bool { return o.Result() != history.OK }
	if r.History.Header.System == history.External || g.Session() || !slices.ContainsFunc(g.Extends, isUnconfirmed) {
		return false
	}
	_, _, isRelied := facts.Overlap(g.Belief, p.rival.Promise)
	return !isRelied
}

// conflict is an incident while it is collected.
type conflict struct {
	reason
	pair     // that of the first wrong write, or else the first
	from, to time.Duration
	rivals   map[*facts.Grant]bool
	wrong    *facts.Entry // the first write that made the data wrong
	lost     int64
}

// part is the part that a grant has in a conflict.
type part struct {
	in *conflict
	pair
}

// inquiry finds the incidents of one lock.
type inquiry struct {
	*judge
	lock  *facts.Lock
	holds []facts.Interval // by the index of a grant
	// hasFalseClaims is set if the client was caught at a claim that the servers do not back.
	hasFalseClaims bool
	// hasRenewals is set if any grant was renewed. A job that is longer than the lease is then no overrun by itself.
	hasRenewals bool

	conflicts []*conflict
	parts     map[*facts.Grant]*part
}

// incidents needs the findings. It returns the value of Verdict.Incidents.
func (j *judge) incidents() []Incident {
	all := []Incident{}
	isFalseClaim := func(f Finding) bool { return f.LibraryFault() && (f.ID == NoGrant || f.ID == FalseLease) }
	for _, l := range j.r.Locks {
		pairs := overlaps(j.r, l)
		if len(pairs) == 0 && l.Resource.Legal() {
			continue
		}
		q := &inquiry{
			judge: j, lock: l, holds: j.r.Holds(l), hasFalseClaims: slices.ContainsFunc(j.findings, isFalseClaim), parts: map[*facts.Grant]*part{},
		}
		q.hasRenewals = slices.ContainsFunc(l.Grants, q.wasRenewed)
		q.group(pairs)
		q.addWrongWrites()
		clashOf := oracle.Clashes(j.r, l)
		for _, c := range q.conflicts {
			x := q.incident(c)
			if c.rival != nil && !j.r.History.Header.Stepped {
				x.Second, x.Clash = c.rival.Got(), clashOf(c.rival)
			}
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(a, b Incident) int { return cmp.Compare(a.At, b.At) })
	return all
}

// group joins the overlaps that have one reason.
func (q *inquiry) group(pairs []pair) {
	known, episodes := map[reason]*conflict{}, q.episodes(pairs)
	for _, p := range pairs {
		why := q.reasonOf(p)
		if why.fault == nil && why.holder == nil {
			why.episode = len(episodes.Since(p.rival.Got()))
		}
		x := known[why]
		if x == nil {
			x = &conflict{reason: why, pair: p, from: p.first.Got(), rivals: map[*facts.Grant]bool{}}
			known[why], q.conflicts = x, append(q.conflicts, x)
		}
		x.from = min(x.from, p.first.Got())
		x.to = max(x.to, q.holds[p.first.Index].EndT, q.holds[p.rival.Index].EndT)
		x.rivals[p.rival] = true
		both := &part{x, p}
		if old := q.parts[p.first]; old == nil || old.first != p.first {
			q.parts[p.first] = both
		}
		q.parts[p.rival] = cmp.Or(q.parts[p.rival], both)
	}
}

// episodes returns the times in which overlaps follow each other closely.
func (q *inquiry) episodes(pairs []pair) facts.Periods {
	var all []facts.Period
	for _, p := range pairs {
		all = append(all, facts.Period{From: p.rival.Got(), To: p.rival.Got() + max(2*time.Second, q.r.TTL(p.first))})
	}
	return facts.Merged(all)
}

// addWrongWrites gives each wrong write to the conflict of its writer. A write without one is a conflict by itself.
func (q *inquiry) addWrongWrites() {
	for _, e := range q.lock.Resource.Accepted {
		harm := q.lock.Resource.Harm(e)
		if harm == 0 || e.Grant == nil || q.r.Permits() > 1 { // a semaphore does not keep writers apart
			continue
		}
		writer := q.parts[e.Grant]
		if writer == nil && q.r.WasResourceReplaced() { // its read may have come from the old database
			continue
		}
		if writer == nil {
			hold, alone := q.holds[e.Grant.Index], pair{first: e.Grant}
			why := reason{cause: q.lateByItself(e.Grant, hold.EndT), holder: e.Grant}
			if why.cause == CauseOverrun && facts.Holds(e.Effect()) {
				why.cause = CauseUnexplained
			}
			writer = &part{&conflict{reason: why, pair: alone, from: hold.StartT, to: hold.EndT}, alone}
			q.parts[e.Grant], q.conflicts = writer, append(q.conflicts, writer.in)
		}
		x := writer.in
		x.lost += harm
		if harm > 0 && x.wrong == nil {
			x.wrong, x.pair = e, writer.pair
		}
	}
}

func (q *inquiry) incident(c *conflict) Incident {
	x := Incident{
		Cause: c.cause, Lock: q.lock.Name, Workers: []string{c.first.Host}, Grants: ids(c.first), Rivals: len(c.rivals),
		At: c.from, Until: c.to, Lost: c.lost, Steps: q.stepsOf(c),
	}
	x.Words = x.Steps.Words()
	until, isLate := q.holds[c.first.Index].End, true
	if c.rival != nil {
		x.Workers, x.Grants = append(x.Workers, c.rival.Host), append(x.Grants, c.rival.ID())
		if first, second, differ := mastersOf(q.r, c.first, c.rival); differ {
			x.Masters = []string{first, second}
		}
		until, isLate = max(c.first.Returned(), c.rival.Returned()), !c.bothValid()
	}
	x.Excused = c.cause == CauseStall || q.doubted(uncertain) || isLate && q.doubted(disturbed)
	if c.fault != nil {
		x.Fault, x.Faults = c.fault.ID, []string{c.fault.ID}
	}
	for _, f := range q.activeFaults(min(c.first.Order(), c.first.Returned()), until) {
		if f != c.fault {
			x.Faults = append(x.Faults, f.ID)
		}
	}
	return x
}
