package stepping

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"lockchaos/internal/history"
)

// habit is one way in which programs use a lock. A bug usually needs two of them together. So each caller
// has a pair of habits and uses them often, instead of a little of everything.
type habit int

const (
	sharesClient habit = iota
	holdsOther
	waits
	reenters
	reads
	readsInWrite
	asksShort
	releasesTwice
	cancels
	dies
	hasSlowLink
	downgrades
	habits
)

// withoutDowngrade has the habits that a caller with a downgrade cannot have.
var withoutDowngrade = []habit{reads, readsInWrite}

// habitPairs returns each pair of the habits that a lock allows, and each habit alone, in a fixed order.
func habitPairs(can history.Abilities) (pairs [][2]habit, allowed []habit) {
	offered := [habits]bool{
		sharesClient: can.Threads, holdsOther: can.Names, waits: can.Wait, reenters: can.Reentry, reads: can.Read, readsInWrite: can.ReadInWrite,
		asksShort: can.TTL, releasesTwice: can.ReleaseTwice, cancels: can.Cancel, dies: true, hasSlowLink: true, downgrades: can.Downgrade,
	}
	for h := range habits {
		if !offered[h] {
			continue
		}
		allowed = append(allowed, h)
		for _, other := range allowed {
			clash := h == downgrades && slices.Contains(withoutDowngrade, other)
			if !clash {
				pairs = append(pairs, [2]habit{other, h})
			}
		}
	}
	return pairs, allowed
}

// leastCallers is the size of the fixed set for a lock with few abilities.
const leastCallers = 12

// FixedCallers returns how many callers a default search runs: at least one for each pair of habits.
func FixedCallers(can history.Abilities) int {
	pairs, _ := habitPairs(can)
	return max(len(pairs), leastCallers)
}

// CallerPrefix begins the name of each generated situation.
const CallerPrefix = "caller-"

// Caller returns the generated situation with a number from 1. It depends only on the abilities.
func Caller(can history.Abilities, number int) Schedule {
	pairs, allowed := habitPairs(can)
	g := generator{Rand: rand.New(rand.NewPCG(uint64(number), 2)), can: can, ticks: callerTicks}
	for _, h := range allowed {
		onlyInItsPairs := h == hasSlowLink || h == downgrades // the first costs time, and the second rules out other habits
		g.has[h] = !onlyInItsPairs && g.oneIn(4)
	}
	for _, h := range pairs[(number-1)%len(pairs)] {
		g.has[h] = true
	}
	for _, h := range withoutDowngrade {
		g.has[h] = g.has[h] && !g.has[downgrades]
	}
	return Schedule{Situation: fmt.Sprint(CallerPrefix, number), Calls: g.callers().String()}
}

const (
	callerTicks  = 7 // the work of all hosts together
	slowTicks    = 8 // small delays need many renewals to add up
	hitsInCaller = 2 // calls that get a deviation
)

var (
	readInside = act{do: history.Reenter, read: true}
	downgrade  = act{do: history.Leave, downgrades: true}
)

// generator draws the programs of one situation.
type generator struct {
	*rand.Rand
	can   history.Abilities
	has   [habits]bool
	ticks int // the work that is left
}

func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

// uses reports whether the caller follows a habit this time.
func (g *generator) uses(h habit) bool { return g.has[h] && !g.oneIn(4) }

func (g *generator) callers() callers {
	c := callers{threaded: g.has[sharesClient]}
	hosts := max(g.can.Permits, 1) + 1
	if g.has[dies] || g.oneIn(3) {
		hosts++
	}
	victim := -1
	if g.has[dies] {
		victim = 0
		if c.threaded {
			victim = 1
		}
	}
	slow := g.has[hasSlowLink]
	for i := range hosts {
		program := g.program(i == victim, slow && i != victim)
		slow = slow && i == victim
		c.programs = append(c.programs, program)
	}
	g.aim(c.programs)
	return c
}

// program returns one or two holds. If fatal is set, the host dies in the last one.
func (g *generator) program(fatal, slow bool) (acts []act) {
	if g.oneIn(4) {
		acts = append(acts, work)
	}
	if fatal {
		hold := g.hold(g.IntN(2))
		first := slices.IndexFunc(hold, func(a act) bool { return a.do == history.Acquire })
		last := slices.IndexFunc(hold, func(a act) bool { return a.do == history.Release })
		return slices.Concat(acts, hold[:first+1+g.IntN(last-first)], []act{die})
	}
	if slow {
		hold := g.hold(slowTicks)
		hold[slices.IndexFunc(hold, func(a act) bool { return a.do == history.Acquire })].only = Slow
		g.ticks = min(g.ticks, 2)
		return append(acts, hold...)
	}
	for range 1 + g.IntN(2) {
		ticks := min([]int{0, 0, 1, 2, 2, 4}[g.IntN(6)], g.ticks)
		g.ticks -= ticks
		acts = append(acts, g.hold(ticks)...)
	}
	return acts
}

// hold returns the calls from an acquire to its release, with some ticks of work between them.
func (g *generator) hold(ticks int) []act {
	first := g.acquire(ticks)
	var body []act
	for i := range ticks {
		body = append(body, work)
		if i+1 < ticks {
			body = append(body, extend)
		}
	}
	if !first.short {
		body = g.nest(body, first.read)
	}
	acts := slices.Concat([]act{first}, body, []act{release})
	if g.uses(holdsOther) {
		acts = g.around(acts, act{do: takeOther}, act{do: releaseOther})
	}
	if g.uses(releasesTwice) {
		acts = append(acts, act{do: releaseAgain})
	}
	return acts
}

// nest adds re-entries or a downgrade to the body of a hold.
func (g *generator) nest(body []act, reads bool) []act {
	for depth := 0; depth < 2 && g.uses(reenters) && (depth == 0 || g.oneIn(2)); depth++ {
		body = g.around(body, reenter, leave)
	}
	if g.uses(readsInWrite) && !reads && !slices.Contains(body, reenter) {
		body = g.around(body, readInside, leave)
	}
	if g.uses(downgrades) && !slices.Contains(body, reenter) {
		body = slices.Concat([]act{readInside, downgrade}, body)
	}
	return body
}

func (g *generator) acquire(ticks int) act {
	a := act{do: history.Acquire, read: g.uses(reads), brief: g.oneIn(4), short: ticks <= 1 && g.uses(asksShort)}
	if g.uses(cancels) {
		a.only, a.wait = Cancel, g.can.Wait
		a.endless = g.can.Endless && g.oneIn(2)
		return a
	}
	if g.uses(waits) {
		limit := g.IntN(4)
		a.wait = true
		a.hurry, a.timed = limit == 0, limit == 1
		a.endless = limit == 2 && g.can.Endless
	}
	return a
}

// around puts two calls at random places of a list, open before shut.
func (g *generator) around(acts []act, open, shut act) []act {
	from := g.IntN(len(acts) + 1)
	to := from + g.IntN(len(acts)-from+1)
	return slices.Concat(acts[:from], []act{open}, acts[from:to], []act{shut}, acts[to:])
}

// drawnKinds are the deviations that any call can get. An error or a lost reply finds most, so they stand twice.
var drawnKinds = []Kind{
	Switch, LostRequest, LostReply, LostReply, LateRequest, LateReply, OutOfMemory, OutOfMemory, ExpireRequest, ExpireReply, Overrun, Death, Unreachable, Restart,
}

// aim gives a deviation to a few calls. Most extends are left out, because a library may renew by itself.
func (g *generator) aim(programs [][]act) {
	var targets []*act
	for _, program := range programs {
		for i, a := range program {
			changes := slices.Contains([]history.Do{history.Acquire, history.Reenter, history.Leave, history.Release}, a.do)
			if a.only == "" && (changes || a.do == history.Extend && g.oneIn(4)) {
				targets = append(targets, &program[i])
			}
		}
	}
	g.Shuffle(len(targets), func(i, j int) { targets[i], targets[j] = targets[j], targets[i] })
	for _, a := range targets[:min(hitsInCaller, len(targets))] {
		a.only = drawnKinds[g.IntN(len(drawnKinds))]
	}
}
