package answer

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/prose"
)

// This file compares set-ups: one sentence says what each has survived, and what it has not.

// comparesSetUps reports whether each lock with a violation gets such a sentence.
func (t table) comparesSetUps() bool {
	_, isScripted := t.mode().(scripted)
	return isScripted && len(t.locks) > 1 && len(t.ownFaults()) > 1
}

// ownFaults leaves out the kinds that count in the row of another, or differ from it only in the client.
func (t table) ownFaults() []*catalogue.Fault {
	kinds := t.r.Kinds()
	return lists.Where(kinds, func(k *catalogue.Fault) bool {
		return k != catalogue.CrashWithSettings && !(k.SharesRow() && slices.Contains(kinds, k.Of))
	})
}

// fate is what a cell says.
type fate int

const (
	survived fate = iota
	wentDown
	gotStuck
	violated
	failedByClient
	undecided
)

func fateOf(c cell) fate {
	switch {
	case c.redsync != "":
		return failedByClient
	case c.outcome == trial.Broke:
		return violated
	case c.outcome == trial.Down:
		return wentDown
	case c.outcome == trial.Stuck:
		return gotStuck
	case (c.outcome == trial.Held || c.outcome == trial.Back) && c.Tone != unclear && c.Tone != bad:
		return survived
	}
	return undecided
}

// onSetUp leaves out the faults in told, which an earlier sentence has.
func (t table) onSetUp(l *tally.Lock, told []*catalogue.Fault) string {
	kinds := map[fate][]*catalogue.Fault{}
	var redsyncDid []string
	for _, k := range t.ownFaults() {
		if l.Applies(k) && !slices.Contains(told, k) {
			c := t.faultCell(l, k)
			kinds[fateOf(c)] = append(kinds[fateOf(c)], k)
			redsyncDid = lists.AppendNew(redsyncDid, string(c.redsync))
		}
	}
	const longestList = 2
	fates := lists.Where([]fate{violated, gotStuck, wentDown, failedByClient}, func(f fate) bool { return kinds[f] != nil })
	slices.SortStableFunc(fates, func(a, b fate) int { return len(kinds[a]) - len(kinds[b]) })
	var failures []string
	for i, f := range fates {
		faults := oneOf(kinds[f])
		if isRest := i == len(fates)-1 && kinds[undecided] == nil && len(kinds) > 1; isRest && len(kinds[f]) > longestList {
			faults = "each other fault"
		}
		failures = append(failures, map[fate]string{
			violated:       "had two holders after " + faults + t.withBareMajority(l, kinds[f]),
			wentDown:       "was down after " + faults + t.withGrants(l, kinds[f]),
			gotStuck:       "was stuck after " + faults,
			failedByClient: "failed after " + faults + ", because redsync " + plural.List(redsyncDid, "or"),
		}[f])
	}
	var did []string
	if kinds[survived] != nil {
		did = append(did, "survived "+allOf(kinds[survived]))
	}
	if did = lists.NonZero(append(did, strings.Join(failures, ", and "))...); did == nil {
		return ""
	}
	name := l.Name
	if isBuiltIn(l) && !strings.HasPrefix(name, l.Series) { // a name that a user has typed keeps its letters
		name = prose.Capital(name)
	}
	return name + " " + strings.Join(did, ", but ") + "."
}

func allOf(kinds []*catalogue.Fault) string {
	return plural.List(lists.Map(kinds, (*catalogue.Fault).One), "and")
}

// withGrants keeps a lock that worked for some workers from reading as one that stopped.
func (t table) withGrants(l *tally.Lock, down []*catalogue.Fault) string {
	most, _ := mostGrants(lists.FlatMap(down, l.Cell).WithWork(trial.Down))
	if most.N == 0 {
		return ""
	}
	return fmt.Sprintf(" (up to %s in %.0f s)", plural.Count(most.N, "grant"), most.Length.Seconds())
}

func (t table) withBareMajority(l *tally.Lock, broken []*catalogue.Fault) string {
	if l.Voters == 0 || slices.ContainsFunc(broken, func(k *catalogue.Fault) bool { return !t.faultCell(l, k).kind.NeedsBareMajority() }) {
		return ""
	}
	return " with a bare majority"
}
