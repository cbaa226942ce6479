package stepping

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"lockchaos/internal/history"
)

// mixedPerAbility is the number of mixed situations for a plain lock. Each ability adds as many.
const mixedPerAbility = 8

// mixed returns situations in which the hosts use the abilities of a lock in random order. They find the
// bugs that need an unusual caller, and get no deviations. A name always has the same programs.
func mixed(can history.Abilities) (all []situation) {
	count := mixedPerAbility
	for _, has := range []bool{can.Wait, can.Reentry, can.Read, can.TTL, can.Permits > 1} {
		if has {
			count += mixedPerAbility
		}
	}
	for n := range count {
		s, rng := situation{name: fmt.Sprint("mixed-", n+1)}, rand.New(rand.NewPCG(uint64(n), 1))
		for range max(can.Permits, 1) + 2 {
			c := caller{Rand: rng, can: can, ticks: 2}
			s.programs = append(s.programs, slices.Concat(c.hold(), c.hold()))
		}
		all = append(all, s)
	}
	return all
}

// caller draws the program of one host.
type caller struct {
	*rand.Rand
	can   history.Abilities
	ticks int // how long it may still work; each tick costs real time
}

func (c *caller) oneIn(n int) bool { return c.IntN(n) == 0 }

// hold returns the acts from an acquire to its release.
func (c *caller) hold() []act {
	first := acquire
	first.read, first.brief = c.can.Read && c.oneIn(2), c.oneIn(4)
	first.wait, first.hurry, first.short = c.can.Wait && !c.oneIn(4), c.oneIn(3), c.can.TTL && c.oneIn(4)
	acts, depth := []act{first}, 0
	for range c.IntN(6) {
		switch {
		case first.short: // a lock may renew a short lease to its default length
		case c.ticks > 0 && c.oneIn(3):
			if slices.Contains(acts, work) { // to overrun a lease is a deviation
				acts = append(acts, extend)
			}
			acts, c.ticks = append(acts, work), c.ticks-1
		case c.can.Reentry && c.oneIn(2):
			acts, depth = append(acts, reenter), depth+1
		case depth > 0 && c.oneIn(2):
			acts, depth = append(acts, leave), depth-1
		default:
			acts = append(acts, extend)
		}
	}
	return slices.Concat(acts, slices.Repeat([]act{leave}, depth), []act{release})
}
