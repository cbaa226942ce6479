package trial

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// This file groups the faults of a history into trials, and tells them apart by their effects.

// fault is a trial while it is judged.
type fault struct {
	number     int
	parts      []*facts.Fault
	database   []*facts.Fault // the parts that hit the database; parts has them only if there are no others
	violations []Violation
	// last is the last position at which it may have acted.
	last int64
}

// faultsOf returns the trials in the order of the scenario. A fault without the number of a trial is one by itself.
func faultsOf(r *facts.Run) (all []*fault) {
	parts := slices.DeleteFunc(slices.Clone(r.Faults), func(p *facts.Fault) bool { return p.ID == history.Deadline || p.Name == history.Order })
	slices.SortFunc(parts, func(a, b *facts.Fault) int { return facts.ByNumber(a.ID, b.ID) })
	for _, p := range parts {
		number := cmp.Or(p.Steps[0].Fault.Try, len(all)+1)
		if all == nil || all[len(all)-1].number != number || p.Steps[0].Fault.Try == 0 {
			all = append(all, &fault{number: number})
		}
		f := all[len(all)-1]
		f.parts = append(f.parts, p)
		if p.Start != nil {
			f.last = max(f.last, p.Until(r))
		}
	}
	for _, f := range all {
		f.setDatabaseAside()
	}
	return all
}

func (j *Judge) numbered(number int) *fault {
	if i := slices.IndexFunc(j.faults, func(f *fault) bool { return f.number == number }); i >= 0 {
		return j.faults[i]
	}
	return nil
}

// Explains returns the number of the trial that explains an incident, or 0. id is the fault of the incident. A scripted
// fault of the servers explains two masters only if it can start a failover.
func (j *Judge) Explains(id string, hasTwoMasters bool) int {
	for _, f := range j.faults {
		if f.hitsOnlyDatabase() || !slices.ContainsFunc(f.parts, func(p *facts.Fault) bool { return p.ID == id }) {
			continue
		}
		if hasTwoMasters && j.isScripted() && !f.hitsHolder() && !slices.ContainsFunc(f.strikes(), mayStartFailover) {
			return 0
		}
		return f.number
	}
	return 0
}

var startsFailover = []string{history.ReplacesMaster, history.EndsNode, history.StopsNode, history.SlowsNode, history.CutsLinks}

func mayStartFailover(p *facts.Fault) bool { return p.Does(startsFailover...) }

// step returns the first step, which has the keys of the scenario.
func (f *fault) step() *history.FaultStep { return f.parts[0].Steps[0].Fault }

// start returns the step with which the fault began, or nil.
func (f *fault) start() *history.Event { return f.parts[0].Start }

// strikes returns the parts that hit the holder or its server. A combination has several. Histories up to 0.11.0 do not
// mark them: there, only a first part that cuts off replicas or a minority prepares another.
func (f *fault) strikes() []*facts.Fault {
	marked := slices.DeleteFunc(slices.Clone(f.parts), func(p *facts.Fault) bool { return !p.Steps[0].Fault.Strikes })
	switch {
	case len(marked) > 0:
		return marked
	case len(f.parts) > 1 && f.parts[0].Does(history.CutsReplication, history.CutsLinks):
		return f.parts[1:2]
	}
	return f.parts[:1]
}

// preludes returns the parts before the first strike.
func (f *fault) preludes() []*facts.Fault { return f.parts[:slices.Index(f.parts, f.strikes()[0])] }

// cutsMinority reports whether the holder should get only a bare majority.
func (f *fault) cutsMinority() bool {
	return slices.ContainsFunc(f.preludes(), func(p *facts.Fault) bool { return p.Does(history.CutsLinks) })
}

// strike returns the one of the strikes that decides what the work can expect.
func (f *fault) strike() *facts.Fault {
	all := f.strikes()
	for _, decides := range []func(*facts.Fault) bool{(*facts.Fault).MovesAddress, hitsHolder, keepsServerAway} {
		if i := slices.IndexFunc(all, decides); i >= 0 {
			return all[i]
		}
	}
	return all[0]
}

// struck returns the step at which the strike began to act, or nil. A loss of power acts only at its end.
func (f *fault) struck() *history.Event { return cmp.Or(f.strike().Struck, f.strike().Start) }

// leadingParts returns the parts that must take effect.
func (f *fault) leadingParts() []*facts.Fault {
	return slices.Concat(f.preludes(), f.strikes(), f.database)
}

// hitsHolder reports whether the fault keeps one worker from finishing its work. The other faults hit servers or their links.
func (f *fault) hitsHolder() bool { return slices.ContainsFunc(f.strikes(), hitsHolder) }

func hitsHolder(p *facts.Fault) bool {
	leadsToResource := func(target string) bool { return strings.HasSuffix(target, ">"+history.Resource) }
	isCutOff := p.Steps[0].Fault.Strikes && p.Does(history.CutsLinks) && p.Steps[0].Fault.How == "" && hitsOneWorker(p)
	return p.Does(history.StopsHost, history.EndsHost) || slices.ContainsFunc(p.Targets, leadsToResource) || isCutOff
}

func hitsOneWorker(p *facts.Fault) bool {
	if len(p.Targets) == 0 {
		return false
	}
	first, _, _ := strings.Cut(p.Targets[0], ">")
	return !p.Hits(func(worker string) bool { return worker != first })
}

// keepsServerAway reports whether a server is dead, hung or cut off until we repair it.
func keepsServerAway(p *facts.Fault) bool {
	return p.NeedsRepair() && p.Does(history.EndsNode, history.StopsNode, history.CutsLinks)
}

// delaysCommand reports whether the fault only holds back the lock commands of one worker.
func (f *fault) delaysCommand() bool { return delaysCommand(f.strike()) && !f.hitsHolder() }

func delaysCommand(p *facts.Fault) bool {
	return p.Does(history.DelaysMessages) && !p.Does(startsFailover...) && !hitsHolder(p) && hitsOneWorker(p)
}

func (f *fault) movesAddress() bool { return f.strike().MovesAddress() }

// takesServerAway is keepsServerAway for a fault that leaves the holder alone.
func (j *Judge) takesServerAway(f *fault) bool { return !f.hitsHolder() && keepsServerAway(f.strike()) }

func (f *fault) hold() Hold {
	switch {
	case f.hitsHolder():
		return ""
	case f.step().Watch:
		return Usual
	}
	return Stretched
}

// leads reports whether a scripted fault came just before the hold that it aims at. The workers then take fixed turns.
func (j *Judge) leads(f *fault) bool {
	strike := f.strike()
	if !j.isScripted() || strike.Start == nil {
		return false
	}
	if f.delaysCommand() {
		return true
	}
	later := f.parts[slices.Index(f.parts, strike)+1:]
	isFollowed := len(later) > 0 && !slices.Contains(f.strikes(), later[0]) // that part lets a worker dial a dead master
	mayLead := strike.Does(history.StopsNode, history.ReplacesMaster, history.CutsLinks) || isFollowed && strike.Does(history.EndsNode)
	if f.hold() != Stretched || f.movesAddress() || !mayLead {
		return false
	}
	last, next := j.grantsAround(strike.Start)
	isFree := last != nil && len(last.Releases) > 0 && last.Releases[0].Call.Seq < strike.Start.Seq
	// A fault that has missed a hold, because this machine stalled, is followed by one of the usual length.
	return isFree && (next == nil || len(next.Releases) == 0 || isFollowed || next.Releases[0].Call.T-next.Got() > j.ttl()/2)
}

// grantsAround returns the last grant before an event, and the first after it. Either may be nil.
func (j *Judge) grantsAround(e *history.Event) (last, next *facts.Grant) {
	grants := j.lock.Grants
	i, _ := slices.BinarySearchFunc(grants, e.Seq, func(g *facts.Grant, seq int64) int { return cmp.Compare(g.Ret().Seq, seq) })
	return cmp.Or(grants[max(0, i-1):i]...), cmp.Or(grants[i:min(i+1, len(grants))]...)
}

// holder returns the grant that the fault has met, or nil.
func (j *Judge) holder(f *fault) *facts.Grant {
	start := f.struck()
	if start == nil {
		return nil
	}
	last, next := j.grantsAround(start)
	switch {
	case start.Fault.Rate != 0 && start.Fault.Strikes:
		return j.longestHoldIn(f)
	case last == nil:
		return nil
	case j.leads(f):
		return next
	case !hitsHolder(f.strike()):
		return last
	}
	for _, g := range slices.Backward(j.lock.Grants[:slices.Index(j.lock.Grants, last)+1]) {
		if f.strike().Hits(func(worker string) bool { return worker == g.Host }) {
			isReleased := len(g.Releases) > 0 && g.Releases[0].Call.Seq < start.Seq
			if isReleased || g.Exit != nil && g.Exit.Seq < start.Seq {
				return nil
			}
			return g
		}
	}
	return nil
}

// longestHoldIn returns the stretched hold of a fault that meets many, or nil.
func (j *Judge) longestHoldIn(f *fault) (longest *facts.Grant) {
	length := func(g *facts.Grant) time.Duration { return j.holds[g.Index].EndT - g.Got() }
	for _, g := range j.lock.Grants {
		if f.strike().Acted(j.r, g.Returned(), g.Returned()) && (longest == nil || length(g) > length(longest)) {
			longest = g
		}
	}
	return longest
}

// wasTried reports whether the run came as far as the fault. A lock that acquires without a script has none to delay.
func (f *fault) wasTried() bool {
	hasNoScript := f.delaysCommand() && f.hold() == Stretched && !f.tookEffect() && f.flaw().Fault.Step == history.FaultIdle
	return f.step().Step != history.FaultMissed && !hasNoScript
}

// span returns the time in which the fault may have acted. The fault must have begun.
func (j *Judge) span(f *fault) period { return period{From: f.start().T, To: j.r.TimeOf(f.last)} }

// acted reports whether the fault was active at some position in [from, to].
func (f *fault) acted(from, to int64) bool {
	return f.start() != nil && facts.Pos(f.start()) <= to && f.last >= from
}

// actedBetween is like acted for two times.
func (j *Judge) actedBetween(f *fault, from, to time.Duration) bool {
	return f.start() != nil && f.start().T <= to && j.r.TimeOf(f.last) >= from
}

// hasFault reports whether a fault was active at some position in [from, to].
func (j *Judge) hasFault(from, to int64) bool {
	return slices.ContainsFunc(j.faults, func(f *fault) bool { return f.acted(from, to) })
}

// flaw returns the step that shows that the fault had no proven effect, or nil. The parts after its strike need
// none: a holder may have no connection to reset, and a stuck lock has no holder for a later part.
func (f *fault) flaw() *history.Event {
	for _, p := range f.leadingParts() {
		if i := slices.IndexFunc(p.Bad, func(e *history.Event) bool { return !isAtEnd(p, e) }); i >= 0 {
			return p.Bad[i]
		}
		if p.Start == nil || p.Proved == nil {
			isIdle := func(e *history.Event) bool { return e.Fault.Step == history.FaultIdle }
			return p.Steps[max(0, slices.IndexFunc(p.Steps, isIdle))]
		}
	}
	return nil
}

func (f *fault) tookEffect() bool { return f.flaw() == nil }

// broke reports whether the fault gave the lock to two workers, or made the data wrong.
func (f *fault) broke() bool { return len(f.violations) > 0 && f.tookEffect() }

// failedEnd returns the step that shows that a fault did not end, or nil.
func (f *fault) failedEnd() *history.Event {
	for _, p := range slices.Concat(f.parts, f.database) {
		if i := slices.IndexFunc(p.Bad, func(e *history.Event) bool { return isAtEnd(p, e) }); i >= 0 {
			return p.Bad[i]
		}
	}
	return nil
}

func isAtEnd(p *facts.Fault, step *history.Event) bool { return p.Heal != nil && step.Seq > p.Heal.Seq }

// deadServer returns a server whose record ends without any fault, or "".
func (j *Judge) deadServer() string {
	if j.isOnUsersServer() { // we never see its record
		return ""
	}
	blind := map[string]*history.Event{}
	for i := range j.r.History.Events {
		e := &j.r.History.Events[i]
		switch {
		case e.Change == nil:
		case e.Change.How == history.ChangeBlind:
			blind[e.Node] = cmp.Or(blind[e.Node], e)
		default:
			delete(blind, e.Node)
		}
	}
	var dead []string
	for node, e := range blind {
		isLong := j.workEnd()-e.T > j.ttl() // the end of a run also ends its record
		if isLong && !j.isEndedAt(node, facts.Pos(e)) {
			dead = append(dead, node)
		}
	}
	slices.Sort(dead)
	return cmp.Or(dead...)
}

// isEndedAt reports whether a fault had ended a server at a position.
func (j *Judge) isEndedAt(node string, p int64) bool {
	return slices.ContainsFunc(j.r.Faults, func(f *facts.Fault) bool {
		return f.Does(history.EndsNode) && slices.Contains(f.Targets, node) && f.Acted(j.r, p, p)
	})
}
