package stepping

import (
	"slices"
	"time"

	"lockchaos/internal/history"
)

// WithRivals returns variants of a schedule with calls, in which a rival asks for the lock after a time. In each, one
// host works on. They keep the deviations, but may reach them in another order of the grants.
func (s Schedule) WithRivals(can history.Abilities, ttl, after time.Duration) (all []Schedule) {
	old, _ := parseCallers(s.Calls) // the schedule has run
	ticks := int(after / newTicker(ttl).length)
	for _, newcomer := range [][]act{nil, append(slices.Repeat([]act{work}, ticks), acquire, release)} {
		for victim := range old.programs {
			c := callers{programs: slices.Clone(old.programs), threaded: old.threaded}
			c.programs[victim] = s.lingering(victim, old.programs[victim])
			if newcomer != nil {
				c.programs = append(c.programs, newcomer)
			}
			fits := newcomer == nil || !c.threaded && len(c.programs) <= MaxHosts && len(newcomer) <= maxActs
			if fits && c.check(can) == nil {
				all = append(all, Schedule{Situation: s.Situation, Calls: c.String(), Deviations: s.Deviations})
			}
		}
	}
	return all
}

// lingering returns a program that works before each extend and release, and takes the lock once more. A call with a deviation
// keeps its position.
func (s Schedule) lingering(host int, program []act) (longer []act) {
	if !slices.Contains(program, die) && !slices.Contains(program, end) {
		program = append(slices.Clip(program), acquire, release)
	}
	for i, a := range program {
		isPinned := slices.ContainsFunc(s.Deviations, func(d Deviation) bool { return d.Host == host && d.Act >= i && d.Kind != Arrival })
		endsLease := a.do == history.Release || a.do == history.Extend
		if endsLease && !isPinned && program[i-1] != work {
			longer = append(longer, work)
		}
		longer = append(longer, a)
	}
	return longer
}
