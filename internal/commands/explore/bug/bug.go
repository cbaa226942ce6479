// Package bug says which rule of a lock a failed schedule has broken, and by which facts.
//
// Read builds the holds and the effects of all commands. Each of eight rules then reports its breaches, and sees no
// other rule's result. The table in names.go ranks and names them, and that in todo.go gives the advice.
package bug

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/prose"
)

// Rule is the number of a rule, from 1. It is 0 if we could not tell.
type Rule int

var rules = []struct {
	words    string
	breaches func(*Failure) []breach
}{
	{"a worker must not change another holder's lock", changesOnlyItsHold},
	{"a retried command must take effect only once", takesEffectOnce},
	{"no key or renewal may outlast its holder", nothingOutlivesItsHold},
	{"the lease must be as long as requested", leaseIsAsAsked},
	{"the client must report only what is true, and any fencing tokens must rise", answersAreTrue},
	{"a lock must keep renewing, or tell its holder that it is lost", renewedOrTold},
	{"a worker that asks for a free lock must get it", freeLockIsGranted},
	{"each operation must end in time, without a crash or a flood of commands", callsEndInTime},
}

// Broken says that the rule is broken. It returns "" for a number that is no rule.
func (r Rule) Broken() string {
	if r < 1 || int(r) > len(rules) {
		return ""
	}
	return fmt.Sprintf("%s (rule %d of a correct lock).", prose.Capital(rules[r-1].words), r)
}

// Test is the result of a run in which the step of a breach has no effect.
type Test string

// The results of a test.
const (
	Confirmed Test = "confirmed" // the failure went
	Refuted   Test = "refuted"   // it stayed
	Unclear   Test = "unclear"   // we could not tell which step causes it
)

// Breach is a broken rule that may explain a finding.
type Breach struct {
	Identity
	Rule Rule `json:"rule,omitempty"`
	// Facts says in sentences what the trace shows.
	Facts string `json:"facts,omitempty"`
	// ToDo is empty unless the trace shows its condition.
	ToDo Advice `json:"to_do,omitempty"`
	// Note is the event that shows the wrong step in a trace, or 0.
	Note int64 `json:"note,omitempty"`
	// Mute names the step to test. It is nil if the breach is the failure itself, such as a wrong answer.
	Mute *stepping.StepID `json:"mute,omitempty"`
	// Test is empty for a breach that needs none.
	Test Test `json:"test,omitempty"`
	// OwnerUnseen marks a late release whose trace has no owner values. The client may have reused a value, or not checked it.
	OwnerUnseen bool `json:"owner_unseen,omitempty"`
	// LikelyKey is the key of the bug if the open call has sent the command. With threads, the sender is uncertain,
	// so Key comes from the name of the command. LikelyKey is empty if the two agree.
	LikelyKey string `json:"likely_key,omitempty"`
	// Unrenewed is set if a client has sent no renewal at all in this schedule.
	Unrenewed bool `json:"-"`
}

// breach is what a rule reports.
type breach struct {
	fact  fact
	call  string
	words string
	step  *command // shows the fact; it may be nil

	answer *history.Event // of the call that has made a false promise, or has left the lock
	kept   *keptAdvisory  // nil unless an advisory lock has stayed

	suspect  bool   // only a test can tell whether the step has caused the failure
	decisive bool   // the trace proves this breach, so it comes before all suspects
	vague    bool   // the trace shows the broken rule, but not the step
	was      string // see Identity

	ownerUnseen, unrenewed bool // see Breach
}

// suspected returns the breach of a command that should not have had its effect.
func suspected(c *command, f fact, format string, values ...any) breach {
	return breach{fact: f, call: c.job(), step: c, suspect: true, words: c.String() + " " + fmt.Sprintf(format, values...)}
}

const mostTests = 3 // each suspect costs a run

// Breaches returns the suspects in the order of their tests. The last breach needs no test, and counts if all are refuted.
func (x *Failure) Breaches() (all []Breach) {
	if f := assumptions[x.Hit.Kind]; f != "" {
		return []Breach{x.named(x.asFound(f))}
	}
	var found []breach
	for _, rule := range rules {
		found = append(found, rule.breaches(x)...)
	}
	found = append(found, breach{fact: hasUnknownStep, call: x.ID, words: x.Headline(), vague: true})
	slices.SortStableFunc(found, func(a, b breach) int {
		return cmp.Or(cmp.Compare(x.turn(a), x.turn(b)), a.fact.rank()-b.fact.rank())
	})
	for i, b := range found {
		next := x.named(b)
		// Without a record, a lock that has stayed looks like a free lock that is refused.
		if isGuess := b.vague && x.records == nil && x.isBlockage(); isGuess {
			next = x.named(breach{fact: hasUnknownStep, call: "acquire", words: b.words, vague: true, was: next.Name})
		}
		if !b.suspect {
			return append(all, next)
		}
		sameStep := i > 0 && found[i-1].step == b.step
		sameName := slices.ContainsFunc(all, func(o Breach) bool { return o.Name == next.Name })
		if !sameStep && !sameName && len(all) < mostTests {
			all = append(all, next)
		}
	}
	return all
}

// turn returns the rank of a breach: decisive breaches come first, then the suspects as they ran, then the rest.
// If its effect is unsure, the test of a correct release can succeed too. So late and repeated steps are tested first.
func (x *Failure) turn(b breach) int {
	switch {
	case b.decisive:
		return -1
	case !b.suspect:
		return 2 * len(x.ran)
	case b.step.isUnsure && (b.step.isLate() || x.ranBefore(b.step)):
		return b.step.place
	}
	return len(x.ran) + b.step.place
}

func (x *Failure) named(b breach) Breach {
	named := Breach{Identity: x.identify(b), Rule: b.fact.row().rule, Facts: sentence(b.words), OwnerUnseen: b.ownerUnseen, Unrenewed: b.unrenewed}
	hasUnsureCall := x.Threaded && b.fact == ignoresOwner && b.step != nil && !b.step.renews
	if byCall := nameOf(b.call, b.fact); hasUnsureCall && byCall != named.Key {
		named.LikelyKey = byCall
	}
	if b.step != nil {
		named.Note = b.step.Note
	}
	if b.suspect && x.is(checker.Orphan) && !x.hasSeveralServers() {
		named.Facts += " The lock then stayed unused for " + duration.Rounded(x.Lasted) + "."
	}
	if b.suspect {
		named.Mute = &b.step.ID
	}
	if b.fact == leavesLock || b.fact == hasNoEffect {
		named.Facts += " " + x.tellOwners(b.step)
	}
	if b.vague {
		named.Test = Unclear
	}
	named.Facts = strings.TrimSpace(strings.TrimSpace(named.Facts) + " " + x.tellServers(b.step))
	named.ToDo = x.toDo(b, named.Identity)
	if named.ToDo == "" && x.lastingError() == nil { // the facts of a lasting error quote it
		named.Facts = strings.TrimSpace(named.Facts + " " + x.lastError())
	}
	return named
}

// assumptions has the deviations that break only a lock whose design relies on something. The same schedule has passed
// without them.
var assumptions = map[stepping.Kind]fact{
	stepping.ClockAhead: trustsClock, stepping.ClockBehind: trustsClock, stepping.TimeZone: trustsZone, stepping.Pooler: trustsSession,
}

// TestsDesign reports whether all harm after a deviation counts as one bug.
func TestsDesign(k stepping.Kind) bool { return assumptions[k] != "" }
