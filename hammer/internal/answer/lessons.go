package answer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/oracle"
	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/plural"
	"lockchaos/internal/program"
	"lockchaos/report/stats"
)

// This file has the sentences that follow from the table.

// isLess reports whether one rate is clearly below another: by three faults and half of all, or by more than chance
// explains.
func isLess(a, b stats.Rate) bool {
	if a.Of == 0 || b.Of == 0 {
		return false
	}
	gap := float64(b.N)/float64(b.Of) - float64(a.N)/float64(a.Of)
	isWide := gap >= 0.5 && gap*float64(min(a.Of, b.Of)) >= 3
	return isWide || gap > 0 && stats.Fisher(a, b) < 0.01
}

// smallest returns the lock with the fewest machines, and the locks that have more. Only locks without a mistake
// count, because a mistake fills each row.
func (t table) smallest() (base *tally.Lock, larger []*tally.Lock) {
	sound := slices.DeleteFunc(slices.Clone(t.locks), func(l *tally.Lock) bool {
		return !l.HasRun() || l.Machines == 0 || l.Incidents(tally.NoFault.Name) > 0
	})
	if len(sound) == 0 {
		return nil, nil
	}
	base = slices.MinFunc(sound, func(a, b *tally.Lock) int { return a.Machines - b.Machines })
	return base, slices.DeleteFunc(sound, func(l *tally.Lock) bool { return l.Machines == base.Machines })
}

func (t table) serverKinds() []*plan.Kind {
	return slices.DeleteFunc(t.r.Kinds(), func(k *plan.Kind) bool { return k.OfHolder })
}

// bought compares the lock that has the fewest servers with each lock that has more.
func (t table) bought() []string {
	base, larger := t.smallest()
	if len(larger) == 0 || len(t.serverKinds()) == 0 {
		return nil
	}
	all := []string{"What more servers bought, beside " + base.Name + ":"}
	for _, l := range larger {
		all = append(all, "  "+t.beside(l, base))
	}
	return all
}

func (t table) beside(l, base *tally.Lock) string {
	var fewer, more []string
	hasFailover := false
	for _, k := range t.serverKinds() {
		if k.Moves && l.Rate(k).N > 0 && !base.Applies(k) {
			hasFailover = true
		}
		own, other := l.CalmRate(k), base.CalmRate(k)
		switch {
		case k == plan.MinorityRestart && !base.Applies(k): // see below
		case isLess(own, other):
			fewer = append(fewer, tally.One(k.Noun))
		case isLess(other, own), own.N > 0 && other.Of > 0 && base.Rate(k).N == 0:
			more = append(more, tally.One(k.Noun))
		}
	}
	words := l.Name + " was not shown to be safer."
	if fewer != nil {
		words = l.Name + " broke less often after " + plural.List(fewer, "or") + "."
	}
	if more != nil {
		words += " It broke more often after " + plural.List(more, "or") + "."
	}
	if hasFailover {
		words += " Its failover can give two holders."
	}
	if cut := l.Rate(plan.MinorityRestart); cut.N > 0 && (l.Rate(plan.Restart).N == 0 || isLess(l.Rate(plan.Restart), cut)) {
		words += " With a minority cut off, an empty restart did break it."
	}
	const noticeable = 700 * time.Millisecond
	switch gain := base.Outage() - l.Outage(); {
	case !l.Applies(plan.Crash) || !base.Applies(plan.Crash): // the other lock had no dead server
	case gain > max(noticeable, base.Outage()/4):
		words += " Its longest outage was shorter."
	case -gain > max(noticeable, base.Outage()/4):
		words += " Its longest outage was longer."
	}
	return words
}

// notPrevented names the faults that broke each lock, and says what became of the data.
func (t table) notPrevented() string {
	var always []string
	for _, k := range t.r.Kinds() {
		if !slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return l.Rate(k).N == 0 }) {
			always = append(always, tally.One(k.Noun))
		}
	}
	switch {
	case always == nil:
		return t.onData()
	case len(t.locks) == 1:
		return "What the lock did not prevent: two holders after " + plural.List(always, "or") + ". " + t.onData()
	}
	return "What no lock prevented: two holders after " + plural.List(always, "or") + ". " + t.onData()
}

func (t table) onData() string {
	r := t.r
	isWrong := func(guarded bool) func(*tally.Row) bool {
		return func(row *tally.Row) bool { return row.Guarded == guarded && row.Wrong != nil }
	}
	unsure := locksOf(r, func(row *tally.Row) bool {
		return row.Data != oracle.AnswerOK && row.Wrong == nil || row.Added == 0 || row.Error != nil
	})
	broken, damaged := locksOf(r, isWrong(false)), locksOf(r, isWrong(true))
	hasGuards := locksOf(r, func(row *tally.Row) bool { return row.Guarded }) != nil
	switch {
	case damaged != nil:
		return "The guard did not keep the data right with " + plural.List(damaged, "and") + ": do not rely on it."
	case slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return len(l.Mistakes()) > 0 }):
		return "Mend each mistake first. Until then, the counts of its lock say little about faults."
	case broken != nil && hasGuards && unsure == nil:
		return "Only a check at each write kept the data right, so let your database refuse late writes."
	case broken != nil:
		return "With " + plural.List(broken, "and") + ", the lock alone did not keep the data right."
	case unsure != nil:
		return "This call does not show whether the data stays right with " + plural.List(unsure, "and") + "."
	case locksOf(r, func(row *tally.Row) bool { return row.Holders != oracle.AnswerOK }) != nil:
		return "The data stayed right, although the lock did not always keep the workers apart."
	}
	return "One worker at a time had the lock, and the data stayed right. That is no proof of safety."
}

// footnotes explain the cells that may be too low.
func (t table) footnotes() (all []string) {
	if t.r.Method == 0 && len(t.serverKinds()) > 0 {
		return []string{"An earlier release saved this call. Its faults of servers left rivals no time, so a 0 there says nothing. Repeat the call."}
	}
	var reasons []string
	slowed, wasAway := 0, false
	for _, k := range t.r.Kinds() {
		for _, l := range t.locks {
			switch mark := t.rateCell(l, k).Mark; {
			case mark == awayMark:
				wasAway = true
			case mark == hinderedMark:
				slowed += hindered(l, k)
			case mark == forcedMark && !slices.Contains(reasons, l.Forced[k.Name]):
				reasons = append(reasons, l.Forced[k.Name])
			}
		}
	}
	if reasons != nil {
		all = append(all, fmt.Sprintf("%s Our settings force this 0: %s. %s versus also tries other settings.", forcedMark, strings.Join(reasons, ", and "), program.Name()))
	}
	if wasAway {
		all = append(all, awayNote)
	}
	if slowed > 0 {
		all = append(all, fmt.Sprintf("%s This count may be too low. During %s, this machine was too slow to leave the rivals their time. Use a calmer machine, or a longer --ttl.",
			hinderedMark, plural.Count(slowed, "fault")))
	}
	return all
}

// fewFaults is the number of faults below which a count gives no useful rate.
const fewFaults = 20

// reach says what the counts stand for.
func (t table) reach() string {
	kinds := t.r.Kinds()
	if t.r.Staging != nil {
		return "" // see notes
	}
	if s := t.r.Settings; len(kinds) == 0 && s.Rest+s.MostWork > 0 {
		return "No fault took effect. More tries show a race sooner: add --work 0s --rest 0s."
	}
	if len(kinds) == 0 {
		return "No fault took effect."
	}
	words := "The counts hold for a fault that meets a holder."
	if base, larger := t.smallest(); len(larger) > 0 {
		most := slices.MaxFunc(larger, func(a, b *tally.Lock) int { return a.Machines - b.Machines })
		words += fmt.Sprintf(" %s servers fail more often than %s.", capital(spelled(most.Machines)), spelled(base.Machines))
	}
	if !slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return l.Rate(kinds[0]).Of >= fewFaults }) {
		words += " So few faults give no rate, and a 0 is no proof: --for 30m measures rates."
	}
	return words
}

func spelled(n int) string {
	if words := []string{"no", "one", "two", "three", "four", "five", "six", "seven"}; n >= 0 && n < len(words) {
		return words[n]
	}
	return fmt.Sprint(n)
}
