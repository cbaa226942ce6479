package faults

import (
	"fmt"
	"slices"
	"sync"
	"time"
)

// property is something that a fault changes on a target. Two faults that change the same property
// of one target conflict: the end of the first would also end the second.
type property string

const (
	process     property = "whether the process runs"
	clockSpeed  property = "the rate of the clock"
	clockTime   property = "the time of the clock"
	memory      property = "the memory limit"
	writable    property = "whether it accepts writes"
	speed       property = "its response time"
	mastership  property = "which node is the master"
	replicating property = "replication from the master"
)

// Properties that change when a server is stopped, and when it is restarted. A restart also resets
// the settings that were made at run time.
var (
	stopChanges    = []property{process, down}
	restartChanges = []property{process, down, memory, writable}
)

// queryNeeds are the properties that must be free for a fault that queries the server. Such a fault
// is rejected while another fault stops or slows the server, because its queries would wait for the
// end of the other fault.
var queryNeeds = []property{down, speed}

// Effects that several faults may have on one target at a time. They are recorded so that another
// fault can explain what it observes.
const (
	down        property = "the server does not answer"
	cut         property = "the link carries no PING"
	linkDelay   property = "the link takes its time"
	delayChange property = "the delays of the link change"
	hostKilled  property = "the process is killed for good"
	linkReset   property = "connections of the link are broken"
)

// activeEffects are the current effects of all faults of one run.
type activeEffects struct {
	mu      sync.Mutex
	list    []effect
	past    []effect      // all effects that can explain a missing answer, even if they are over
	changed chan struct{} // closed and replaced when an effect begins or ends
}

func newActiveEffects() *activeEffects { return &activeEffects{changed: make(chan struct{})} }

// begin records an effect that starts now. mu is held.
func (l *activeEffects) begin(a effect) {
	l.list = append(l.list, a)
	if a.what == down || a.what == linkReset {
		l.past = append(l.past, a)
	}
	l.change()
}

func (l *activeEffects) change() {
	close(l.changed)
	l.changed = make(chan struct{})
}

// end removes the effects that are over. mu is held.
func (l *activeEffects) end(over func(effect) bool) {
	l.list = slices.DeleteFunc(l.list, over)
	l.change()
}

type effect struct {
	by       string // the fault: "f1 (read-only)"
	what     property
	target   string
	minDelay time.Duration // for linkDelay: the minimum time that the effect adds to a PING
}

// effectOwner records the effects of one fault.
type effectOwner struct {
	name   string
	active *activeEffects
}

// conflictError names the active fault that another fault conflicts with.
type conflictError struct{ target, by string }

func (e *conflictError) Error() string {
	return fmt.Sprintf("%s: %s still acts on it", e.target, e.by)
}

// reserve reserves properties of the targets until they are released: all of them or none. It
// returns a conflictError if another fault holds one of these properties, or one of those in free.
func (a *effectOwner) reserve(properties, free []property, targets ...string) error {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	for _, t := range targets {
		for _, what := range slices.Concat(properties, free) {
			if by := a.otherIn(a.active.list, what, t); by != noFault {
				return &conflictError{t, by}
			}
		}
	}
	for _, t := range targets {
		for _, what := range properties {
			a.active.begin(effect{by: a.name, what: what, target: t})
		}
	}
	return nil
}

// add records an effect that several faults may have at a time.
func (a *effectOwner) add(what property, least time.Duration, targets ...string) {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	for _, t := range targets {
		a.active.begin(effect{a.name, what, t, least})
	}
}

// release ends the fault's effects on some properties.
func (a *effectOwner) release(properties ...property) {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	a.active.end(func(x effect) bool { return x.by == a.name && slices.Contains(properties, x.what) })
}

// releaseAll ends all effects of the fault, except the kill of a host, which is permanent.
func (a *effectOwner) releaseAll() {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	a.active.end(func(x effect) bool { return x.by == a.name && x.what != hostKilled })
}

// otherIn returns the name of another fault that has this effect in a list.
func (a *effectOwner) otherIn(list []effect, what property, target string) string {
	for _, x := range list {
		if x.by != a.name && x.what == what && x.target == target {
			return x.by
		}
	}
	return noFault
}

// has reports whether the fault itself has this effect on one of the targets.
func (a *effectOwner) has(what property, targets []string) bool {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	return slices.ContainsFunc(a.active.list, func(x effect) bool {
		return x.by == a.name && x.what == what && slices.Contains(targets, x.target)
	})
}

// noFault is the result of a search for another fault if there is none.
const noFault = ""

// otherFault returns the name of another fault that has this effect on a target.
func (a *effectOwner) otherFault(what property, target string) string {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	return a.otherIn(a.active.list, what, target)
}

// blocker is like otherFault, but for several targets. changed is closed when the result may have
// changed.
func (a *effectOwner) blocker(what property, targets []string) (by string, changed <-chan struct{}) {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	for _, t := range targets {
		if by := a.otherIn(a.active.list, what, t); by != noFault {
			return by, a.active.changed
		}
	}
	return noFault, a.active.changed
}

// moment is the start of an action. It is used to find the effects of other faults since then.
type moment struct {
	acting []effect // the effects at that moment
	past   int      // length of activeEffects.past at that moment
}

func (a *effectOwner) now() moment {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	return moment{slices.Clone(a.active.list), len(a.active.past)}
}

// otherFaultSince returns the name of another fault that had this effect on a target at the given
// moment or later, even if the effect is over now.
func (a *effectOwner) otherFaultSince(since moment, what property, target string) string {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	return a.otherIn(slices.Concat(since.acting, a.active.past[since.past:]), what, target)
}

// explain says which other fault has kept one of these nodes from answering since the given moment.
func (a *effectOwner) explain(since moment, nodes []string) string {
	for _, n := range nodes {
		if by := a.otherFault(down, n); by != noFault {
			return stillActs(by, n)
		}
	}
	for _, n := range nodes {
		if by := a.otherFaultSince(since, down, n); by != noFault {
			return fmt.Sprintf("%s acted on %s meanwhile", by, n)
		}
	}
	return noFault
}

// interferenceError is an error that was caused by another fault.
type interferenceError struct {
	error
	by string
}

func (e *interferenceError) Error() string { return e.error.Error() + ": " + e.by }
func (e *interferenceError) Unwrap() error { return e.error }

// lifted is the start of the proof for the end of a fault, if another fault hides this end.
const lifted = "lifted; "

// ignoreIfDown ignores err if another fault keeps the node down, because the end of this fault is
// invisible then.
func (a *effectOwner) ignoreIfDown(node, proof string, err error) (string, error) {
	if by := a.otherFault(down, node); err != nil && by != noFault {
		return lifted + stillActs(by, node), nil
	}
	return proof, err
}

// healNode calls do, which ends a fault of a node. It ignores an error while another fault keeps
// the node down. If that fault has ended during the call, healNode calls do again.
func (a *effectOwner) healNode(node string, do func() (string, error)) (string, error) {
	for {
		since := a.now()
		proof, err := do()
		if err == nil || a.otherFault(down, node) != noFault || a.otherFaultSince(since, down, node) == noFault {
			return a.ignoreIfDown(node, proof, err)
		}
	}
}

func stillActs(by, target string) string { return by + " still acts on " + target }

// latency returns the minimum time that all faults together add to a PING of a link.
func (a *effectOwner) latency(link string) time.Duration {
	a.active.mu.Lock()
	defer a.active.mu.Unlock()
	var sum time.Duration
	for _, x := range a.active.list {
		if x.what == linkDelay && x.target == link {
			sum += x.minDelay
		}
	}
	return sum
}
