package checker

import (
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
)

// clue is what a rule has found. It has no blame and no text yet. Finding explains most fields.
type clue struct {
	ID, Cause, Lock   string
	Grants, Events    []int64
	At, Lasted, until time.Duration
	Count             int
	unseen            bool
	why               circumstance
	tell              func(*judge) string
	rule              string
	rank              int
	doubt             doubtKind
	overtaken         []int64 // grants whose promise still ran when another grant got the lock
	more              int     // further clues of this kind, which were only counted
}

// detector is all that a rule can see: the facts, and what this rule has found on this lock.
type detector struct {
	r        *facts.Run
	faultOps []FaultOps
	reports  []oracle.Report
	maxPairs int
	found    []*clue
}

// add stores a clue. tell runs only in the last pass, and only if the clue is reported.
func (d *detector) add(x clue, tell func(*judge) string) {
	x.tell = tell
	if blame(x.ID, rolledBack) != "" && afterRollback(d.r, x.At+x.Lasted) {
		x.why = rolledBack
	}
	d.found = append(d.found, &x)
}

// detect is the first pass. It applies each rule, and returns the clues by rule.
func (d *detector) detect(rules []rule, runRules []runRule) map[string][]*clue {
	all := map[string][]*clue{}
	collect := func(rule, lock string, rank int) {
		for _, x := range d.found {
			x.rule, x.Lock, x.rank = rule, lock, rank
			all[rule] = append(all[rule], x)
		}
		d.found = nil
	}
	for _, l := range d.r.Locks {
		for _, rule := range rules {
			rule.find(d, l)
			collect(rule.name, l.Name, 0)
		}
	}
	for _, rule := range runRules {
		rule.find(d)
		collect(wholeRun, "", rule.rank)
	}
	return all
}

// ofData limits a rule to locks that keep writers apart. A semaphore does not promise that.
func ofData(find func(*detector, *facts.Lock)) func(*detector, *facts.Lock) {
	return func(d *detector, l *facts.Lock) {
		if d.r.Permits() == 1 {
			find(d, l)
		}
	}
}
