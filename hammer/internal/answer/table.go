package answer

import (
	"fmt"
	"slices"
	"strconv"

	"lockchaos/checker/oracle"
	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
	"lockchaos/report/stats"
)

// line is one line of the table. A heading has no cells.
type line struct {
	Depth int
	Label string
	Cells []cell // one for each lock
}

type cell struct {
	Text string
	Mark string // of a footnote
	Tone tone
	Rate *stats.Rate // set for "K of N"
}

// tone is a class of the page.
type tone string

const (
	bad     tone = "violated"
	unclear tone = "inconclusive"
)

const (
	notApplicable = "n/a"
	absent        = "-"
	noAnswer      = "unknown"
	forcedMark    = "*"
	hinderedMark  = "?"
	awayMark      = "+"
)

// table has the lines of an answer, in blocks.
type table struct {
	r     *tally.Result
	locks []*tally.Lock
}

func tableOf(r *tally.Result) table { return table{r, r.Locks()} }

func (t table) blocks() [][]line {
	all := [][]line{t.overlaps(), t.service(), t.measures(), t.verdicts()}
	return slices.DeleteFunc(all, func(block []line) bool { return block == nil })
}

// corner stands above the labels of the first block.
const corner = "Two workers had the lock, when"

func (t table) line(depth int, label string, of func(*tally.Lock) cell) line {
	l := line{Depth: depth, Label: label}
	for _, lock := range t.locks {
		if lock.HasRun() {
			l.Cells = append(l.Cells, of(lock))
		} else {
			l.Cells = append(l.Cells, cell{Text: absent})
		}
	}
	return l
}

// overlaps says how often each kind of fault gave the lock to two workers.
func (t table) overlaps() (all []line) {
	group := func(heading string, lines []line) {
		if lines != nil {
			all = slices.Concat(all, []line{{Depth: 1, Label: heading}}, lines)
		}
	}
	var late, failed, moved, unplanned []line
	kinds := t.r.Kinds()
	for _, k := range kinds {
		label := k.Row
		if k == plan.MinorityRestart && !slices.Contains(kinds, plan.Restart) {
			label = "minority cut off, empty restart"
		}
		l := t.line(2, label, func(lock *tally.Lock) cell { return t.rateCell(lock, k) })
		switch {
		case k.OfHolder:
			late = append(late, l)
		case k.Moves:
			moved = append(moved, l)
		default:
			failed = append(failed, l)
		}
	}
	for _, k := range tally.Unplanned() {
		happened := slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return l.Incidents(k.Name) > 0 })
		isAlwaysShown := k == tally.NoFault && len(kinds) == 0
		if t.r.Staging != nil {
			isAlwaysShown = k == tally.Unseen
		}
		if happened || isAlwaysShown {
			unplanned = append(unplanned, t.line(2, t.rowOf(k), func(l *tally.Lock) cell { return timesCell(l.Incidents(k.Name)) }))
		}
	}
	group("the holder was late", late)
	group("a server failed", failed)
	group("the address moved", moved)
	if t.r.Staging != nil {
		group("chaos did not cause it", unplanned)
	} else {
		group("no fault explains it", unplanned)
	}
	return all
}

// rowOf names a kind of incident without a fault. A result without Method did not tell them apart.
func (t table) rowOf(k *plan.Kind) string {
	if t.r.Method == 0 {
		return "for any reason"
	}
	return k.Row
}

func (t table) rateCell(l *tally.Lock, k *plan.Kind) cell {
	if !l.Applies(k) {
		return cell{Text: notApplicable}
	}
	rate := l.Rate(k)
	c := cell{Text: fmt.Sprintf("%d of %d", rate.N, rate.Of), Rate: &rate}
	switch {
	case isForced(l, k):
		c.Mark = forcedMark
	case t.isAwayForTheHold(l, k):
		c.Mark = awayMark
	case hindered(l, k) > 0:
		c.Mark = hinderedMark
	}
	if rate.N > 0 {
		c.Tone = bad
	}
	return c
}

func isForced(l *tally.Lock, k *plan.Kind) bool { return l.Forced[k.Name] != "" && l.Rate(k).N == 0 }

// hindered counts the faults that may have broken the lock on a faster machine.
func hindered(l *tally.Lock, k *plan.Kind) int {
	all, calm := l.Rate(k), l.CalmRate(k)
	return (all.Of - all.N) - (calm.Of - calm.N)
}

func timesCell(n int) cell {
	if n == 0 {
		return cell{Text: "never"}
	}
	return cell{Text: plural.Count(n, "time"), Tone: bad}
}

// guards returns one row for each guard that any lock had.
func (t table) guards() (all []*tally.Row) {
	for _, row := range t.r.Rows {
		if !slices.ContainsFunc(all, func(other *tally.Row) bool { return other.Label == row.Label }) {
			all = append(all, row)
		}
	}
	return all
}

// guardLine returns a line about the runs with the same guard as a row.
func (t table) guardLine(depth int, label string, like *tally.Row, of func(*tally.Row) cell) line {
	return t.line(depth, label, func(l *tally.Lock) cell {
		for _, row := range l.Rows {
			if row.Label == like.Label && row.Runs > 0 {
				return of(row)
			}
		}
		return cell{Text: absent}
	})
}

// withGuard ends a label, as in "Wrong writes with a fence".
func withGuard(row *tally.Row) string {
	switch row.Label {
	case "unfenced":
		return "without a fence"
	case "fenced":
		return "with a fence"
	}
	return "with the guard " + row.Label
}

func (t table) measures() []line {
	guards := t.guards()
	var all []line
	outage := t.line(0, "Longest time without the lock", func(l *tally.Lock) cell { return cell{Text: duration.Seconds(l.Outage())} })
	switch moves := len(t.moves()); {
	case moves == 0:
		all = append(all, outage)
	case moves < len(t.r.Kinds()):
		outage.Label = "Longest outage, at other faults"
		all = append(all, outage)
	}
	all = append(all, t.guardLine(0, capital(writes(t.r))+" a second", guards[0], speedCell))
	for _, g := range guards {
		all = append(all, t.guardLine(0, "Wrong writes "+withGuard(g), g, wrongCell))
		hasLost := slices.ContainsFunc(t.r.Rows, func(row *tally.Row) bool { return row.Label == g.Label && row.Lost > 0 })
		if t.r.Settings.IsCounter() && (hasLost || !g.Guarded) {
			all = append(all, t.guardLine(1, "increments that they lost", g, func(row *tally.Row) cell {
				return cell{Text: fmt.Sprintf("%d of %d", row.Lost, row.Added)}
			}))
		}
	}
	return all
}

func speedCell(row *tally.Row) cell {
	rate, digits := float64(row.Added)/max(row.Worked.Seconds(), 0.001), 0
	if rate < 10 {
		digits = 1
	}
	return cell{Text: strconv.FormatFloat(rate, 'f', digits, 64)}
}

func wrongCell(row *tally.Row) cell {
	if row.WrongWrites == 0 {
		return cell{Text: "0"}
	}
	return cell{Text: strconv.Itoa(row.WrongWrites), Tone: bad}
}

// verdicts has only the answers of Porcupine.
func (t table) verdicts() []line {
	all := []line{
		{Label: "Porcupine: is it linearizable?"},
		t.line(1, "the lock", func(l *tally.Lock) cell {
			answer, added := "", int64(0)
			for _, row := range l.Rows {
				answer, added = tally.Worse(answer, row.Holders), added+row.Added
			}
			return verdictCell(answer, added)
		}),
	}
	for _, g := range t.guards() {
		all = append(all, t.guardLine(1, "the "+dataName(t.r)+" "+withGuard(g), g, func(row *tally.Row) cell { return verdictCell(row.Data, row.Added) }))
	}
	return all
}

func verdictCell(answer string, writes int64) cell {
	switch {
	case answer == oracle.AnswerIllegal:
		return cell{Text: "no", Tone: bad}
	case answer == oracle.AnswerOK && writes > 0:
		return cell{Text: "yes"}
	}
	return cell{Text: noAnswer, Tone: unclear}
}

// outages has the longest time without the lock for each kind of fault.
func (t table) outages() (all []line) {
	if t.r.Method == 0 {
		return nil
	}
	for _, k := range slices.DeleteFunc(t.r.Kinds(), func(k *plan.Kind) bool { return k.Moves }) {
		all = append(all, t.line(1, k.Noun, func(l *tally.Lock) cell {
			if !l.Applies(k) {
				return cell{Text: notApplicable}
			}
			return cell{Text: duration.Seconds(l.OutageAt(k))}
		}))
	}
	return all
}

// counts has the accepted writes so far.
func (t table) counts() (all []line) {
	for _, g := range t.guards() {
		numbers := func(label string, of func(*tally.Row) int64) {
			l := line{Label: label + " " + withGuard(g), Cells: make([]cell, len(t.locks))}
			for i, lock := range t.locks {
				if k := slices.IndexFunc(lock.Rows, func(row *tally.Row) bool { return row.Label == g.Label }); k >= 0 {
					l.Cells[i].Text = fmt.Sprint(of(lock.Rows[k]))
				}
			}
			all = append(all, l)
		}
		numbers(capital(writes(t.r)), func(row *tally.Row) int64 { return row.Added })
		if g.Guarded {
			numbers("Refusals", func(row *tally.Row) int64 { return int64(row.Refused) })
		} else if t.r.Settings.IsCounter() {
			numbers("The counter", func(row *tally.Row) int64 { return row.Value })
		}
	}
	return all
}
