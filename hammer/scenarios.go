package hammer

import (
	"fmt"
	"slices"
	"time"

	"github.com/goccy/go-yaml"

	"lockchaos/checker"
	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/history"
	"lockchaos/internal/column"
	"lockchaos/locks"
	"lockchaos/scenario"
	"lockchaos/workloads/workload"
)

// round is what all locks get in one run each.
type round struct {
	number int           // from 1
	length time.Duration // 0 if the workers end with the faults
	faults []plan.Fault
	// repeats is set if each kind of fault has had a round before this one.
	repeats bool
}

// move returns the kind of a round in which an address moves, or nil.
func (r round) move() *plan.Kind {
	if len(r.faults) == 1 && r.faults[0].Kind.Moves {
		return r.faults[0].Kind
	}
	return nil
}

// moves returns the kinds that need a round of their own, and dealt all others.
func (c *Call) moves() []*plan.Kind {
	return slices.DeleteFunc(slices.Clone(c.kinds), func(k *plan.Kind) bool { return !k.Moves })
}

func (c *Call) dealt() []*plan.Kind {
	return slices.DeleteFunc(slices.Clone(c.kinds), func(k *plan.Kind) bool { return k.Moves })
}

func (c *Call) hasOnlyMoves() bool { return len(c.kinds) > 0 && len(c.dealt()) == 0 }

func (c *Call) moveRound(k *plan.Kind, number int) round {
	f := plan.DrawMove(k, c.result.Settings.Seed, number, c.times)
	return round{length: f.End(c.times), faults: []plan.Fault{f}}
}

// usualRound is the length of a round, unless its faults need more.
const usualRound = 30 * time.Second

// roundLength returns a length that has room for each kind of fault.
func (c *Call) roundLength() time.Duration {
	return max(usualRound, (plan.Needs(c.dealt(), c.times) + time.Second - 1).Truncate(time.Second))
}

// defaultLength has room for each kind of fault twice. With two guards, each lock then gets it four times.
func (c *Call) defaultLength() time.Duration {
	s := c.result.Settings
	if s.Every > 0 { // the user has chosen rare faults
		return c.roundLength()
	}
	return max(usualRound, plan.Draw(s.Seed, c.dealt(), c.times, 0).Length(2*len(c.dealt())))
}

// wholeRounds divides the time of the call.
func (c *Call) wholeRounds() (n int, length time.Duration) {
	all := c.result.Settings.For
	if c.whole {
		return 1, all.Truncate(time.Millisecond)
	}
	parts := max(1, all/c.roundLength())
	if c.hasOnlyMoves() { // isOver ends the call
		parts = max(1, all/time.Second)
	}
	return int(parts), (all / parts).Truncate(time.Millisecond)
}

// isOver reports whether the time of a call is up before a round. A round in which an address moves lasts until its
// workers are back, so only the clock can tell.
func (c *Call) isOver(r round, worked time.Duration) bool {
	return r.repeats && len(c.moves()) > 0 && worked >= c.result.Settings.For
}

// rounds yields the rounds of the call.
func (c *Call) rounds(yield func(round) bool) {
	s := c.result.Settings
	stream, number := plan.Draw(s.Seed, c.dealt(), c.times, s.Every), 0
	n, length := c.wholeRounds()
	for i := range n {
		var cycle []round
		if !c.hasOnlyMoves() {
			cycle = c.divided(round{length: length, faults: stream.Round(length)})
		}
		for _, k := range c.moves() {
			cycle = append(cycle, c.moveRound(k, number+len(cycle)+1))
		}
		for _, r := range cycle {
			number++
			r.number, r.repeats = number, i > 0
			if !yield(r) {
				return
			}
		}
	}
}

// divided splits a round if its servers or its data cannot take all its faults.
func (c *Call) divided(whole round) []round {
	switch {
	case len(c.dealt()) == 0:
		return []round{whole}
	case c.workload.Size != nil:
		return c.oneForEachFault(whole)
	case slices.ContainsFunc(c.columns, func(l *column.Column) bool { return l.Lock.Standby }):
		return c.oneForEachFailover(whole)
	}
	return []round{whole}
}

// oneForEachFault is for data that is full after a few writes, so that a later fault would find no holder. Each fault
// meets the write at which a rival can do harm.
func (c *Call) oneForEachFault(whole round) (all []round) {
	for _, f := range whole.faults {
		f.At = 0
		f.Rounds, f.Writes = c.workload.Race.Rounds, c.workload.Race.Writes
		all = append(all, round{faults: []plan.Fault{f}})
	}
	return all
}

// oneForEachFailover is for PostgreSQL, whose old primary never takes over again. A later fault would hit an idle server.
func (c *Call) oneForEachFailover(whole round) (all []round) {
	var next round
	var start time.Duration
	for i, f := range whole.faults {
		f.At -= start
		next.faults = append(next.faults, f)
		if f.Kind.Replaces && i+1 < len(whole.faults) {
			next.length = f.End(c.times)
			all, next = append(all, next), round{}
			start += f.End(c.times)
		}
	}
	next.length = max(0, whole.length-start)
	return append(all, next)
}

// about describes each scenario of a hammer, and so tells its saved runs from others.
const about = "workers hammer the resource under one plan of faults"

// scenario returns a round for one lock, as a file would give it.
func (c *Call) scenario(l *column.Column, name string, r round, guards []string) (*scenario.Scenario, error) {
	set, s := c.result.Settings, l.Scenario()
	s.Name, s.About = l.Name+"/"+name, about
	if needsSlowerTries(s.Lock) {
		s.Lock.TimeoutFactor = new(shortestTry.Seconds() / set.TTL.Seconds())
	}
	if l.AddedToken && !slices.ContainsFunc(guards, c.checksTokens) {
		s.Lock.Token = l.OwnOptions.Token
	}
	s.Hosts, s.Guards, s.Control = set.Workers, guards, scenario.NoControl
	s.Workload = scenario.Workload{
		Kind: set.Workload, Discipline: history.ChecksLease, Rounds: 1, For: locks.Duration(r.length),
		Work: workTimes(set, r.number),
	}
	setTempo(&s.Workload, set)
	end := r.length
	for _, f := range r.faults {
		s.Faults = append(s.Faults, f.Specs(c.times, targetOf(l))...)
		end = max(end, f.End(c.times)+c.times.Rejoin)
	}
	turns := time.Duration(2*set.Workers+len(r.faults)) * set.MostWork // each fault waits for the work of a holder
	s.Deadline = locks.Duration(end + turns + 12*max(set.TTL, c.times.Failover))
	if r.move() != nil || c.staging != nil { // a worker that never comes back, or whose client ends its process, is a result
		s.Workload.Patient, s.Lock.MayEnd = true, l.External()
		s.Deadline = locks.Duration(end + turns + max(tally.Patience, 3*set.TTL))
	}
	s.Expect = map[string]scenario.Expect{}
	for _, guard := range guards {
		s.Expect[guard] = c.expected(guard)
	}
	source, err := yaml.Marshal(&s)
	if err != nil {
		return nil, fmt.Errorf("write the scenario %s: %w", s.Name, err)
	}
	parsed, err := scenario.Parse(source, s.Name)
	if err != nil {
		return nil, err
	}
	parsed.File = ""
	return parsed, nil
}

// shortestTry is the least time that redsync gets for one try. By default it gets a twentieth of the lease, which is
// short here. On a busy machine, each timeout would close five connections, and opening them would fail the next try.
const shortestTry = 250 * time.Millisecond

func needsSlowerTries(l scenario.Lock) bool {
	usesDefault := l.Topology().Redsync && l.System != locks.External && l.TimeoutFactor == nil
	return usesDefault && l.TTL.D()/20 < shortestTry
}

// expected allows any outcome, except wrong data behind a guard.
func (c *Call) expected(guard string) scenario.Expect {
	e := scenario.Expect{Outcome: scenario.AnyOutcome, May: []string{checker.Lockout, checker.SleepingWaiter}}
	if form, _ := c.workload.Form(guard); !protects(form) {
		return e
	}
	e.Never = []string{checker.LostUpdate}
	for _, rule := range c.workload.Invariants {
		if !rule.Cost {
			e.Never = append(e.Never, rule.ID)
		}
	}
	return e
}

func (c *Call) checksTokens(guard string) bool {
	form, _ := c.workload.Form(guard)
	return form.Relies == workload.Tokens
}

func protects(f workload.Form) bool {
	return f.Relies == workload.Tokens || f.Relies == workload.Itself
}
