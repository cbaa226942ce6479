package faults

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"lockchaos/internal/client/locks"
)

// Hammer draws random faults. Several can act at once, and each ends by itself. A quiet time
// follows, in which the system must recover.
type Hammer struct {
	// The length of the period in which the random faults start and end.
	For locks.Duration `yaml:"for"`
	// The average time from the start of one fault to the start of the next. Default: 400ms.
	Every locks.Duration `yaml:"every,omitempty"`
	// The average duration of a fault. Default: 300ms.
	Lasts locks.Duration `yaml:"lasts,omitempty"`
	// How often each kind of fault occurs, relative to the other kinds.
	Weights map[string]int `yaml:"weights"`
}

// The defaults of a hammer.
const (
	DefaultEvery = 400 * time.Millisecond
	DefaultLasts = 300 * time.Millisecond
)

// minDuration is the least duration of a drawn fault.
const minDuration = time.Millisecond

// Draw returns the random faults for a seed. The same seed always draws the same faults. sources lists the hosts and
// nodes at which a link can begin.
func (h Hammer) Draw(seed int64, hosts, sources, nodes []string) []Spec {
	d := drawer{rng: rand.New(rand.NewPCG(uint64(seed), 0x68616d6d6572)), hosts: hosts, sources: sources, nodes: nodes, busy: map[string]time.Duration{}, taken: map[time.Duration]bool{}}
	var specs []Spec
	kinds := slices.Sorted(maps.Keys(h.Weights))
	for next := d.randomTime(h.Every.D()); next < h.For.D(); next += d.randomTime(h.Every.D()) {
		kind := d.kind(kinds, h.Weights)
		at := d.freeInstant(next)
		end := d.freeInstant(min(at+d.randomTime(h.Lasts.D()), h.For.D()))
		if s, ok := d.spec(kind, at, max(end-at, minDuration)); ok {
			specs = append(specs, s)
		}
	}
	return specs
}

// freeInstant returns the first instant at which no other fault starts or ends. The search begins
// at the given instant. Two faults at one instant would have no fixed order in the simulation.
func (d *drawer) freeInstant(at time.Duration) time.Duration {
	for d.taken[at] {
		at += 5 * time.Microsecond
	}
	d.taken[at] = true
	return at
}

type drawer struct {
	rng          *rand.Rand
	hosts, nodes []string
	sources      []string                 // the hosts and nodes at which a link can begin
	taken        map[time.Duration]bool   // instants at which a fault starts or ends
	busy         map[string]time.Duration // the time until which each host or node is paused or down
}

// randomTime draws a time from an exponential distribution, in whole microseconds. It is at most ten
// times the mean.
func (d *drawer) randomTime(mean time.Duration) time.Duration {
	x := min(d.rng.ExpFloat64(), 10) * float64(mean)
	return max(time.Duration(x), minDuration).Round(5 * time.Microsecond)
}

func (d *drawer) kind(kinds []string, weights map[string]int) Kind {
	sum := 0
	for _, w := range weights {
		sum += w
	}
	n := d.rng.IntN(sum)
	for _, name := range kinds {
		if n -= weights[name]; n < 0 {
			k, _ := Find(name) // the kind exists, because the scenario was validated
			return k
		}
	}
	panic("unreachable: the weights add up")
}

// spec draws the targets and the keys of one fault. It returns false if there is no target, for
// example because all hosts are stopped.
func (d *drawer) spec(k Kind, at, long time.Duration) (Spec, bool) {
	s := Spec{Kind: k.Name, From: At(at), Direction: "both"}
	if k.Heals {
		s.For = locks.Duration(long)
	}
	s.Most = locks.Duration(max(DefaultMost, 2*long))
	switch {
	case k.Link():
		s.Hosts, s.Nodes = d.drawSubset(d.sources), d.drawSubset(d.nodes)
		if len(s.Nodes) == 1 { // there is no link from a node to itself
			s.Hosts = slices.DeleteFunc(s.Hosts, func(n string) bool { return n == s.Nodes[0] })
		}
	case k.Hosts:
		s.Hosts = d.drawTarget(d.hosts, at, at+long)
	default:
		nodes := d.nodes
		if k.Data { // a Sentinel stores no keys
			nodes = slices.DeleteFunc(slices.Clone(nodes), isSentinel)
		}
		s.Nodes = d.drawTarget(nodes, at, at+long)
	}
	if k.draw != nil { // the keys that only this kind accepts
		k.draw(d, &s)
	}
	return s, len(s.Hosts) > 0 || !k.Hosts && s.Nodes != nil
}

func drawDirection(d *drawer, s *Spec) {
	s.Direction = []string{"both", "requests", "replies"}[d.rng.IntN(3)]
}

// drawTarget draws a target that is neither stopped nor down. It marks the target as busy until
// shortly after the end of the fault.
func (d *drawer) drawTarget(names []string, from, until time.Duration) []string {
	free := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return d.busy[n] > from })
	if len(free) == 0 {
		return nil
	}
	n := free[d.rng.IntN(len(free))]
	d.busy[n] = until + 100*time.Millisecond
	return []string{n}
}

// drawSubset draws at least one of the names, in their order.
func (d *drawer) drawSubset(names []string) []string {
	n := 1 + d.rng.IntN(len(names))
	picked := d.rng.Perm(len(names))[:n]
	slices.Sort(picked)
	out := make([]string, n)
	for i, p := range picked {
		out[i] = names[p]
	}
	return out
}

// At is the trigger at a time since the start of the run.
func At(d time.Duration) Trigger {
	return Trigger{At: d, Timed: true, text: fmt.Sprintf("at %s", d)}
}
