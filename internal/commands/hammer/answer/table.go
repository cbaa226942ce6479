package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/prose"
	"lockchaos/workloads/workload"
)

// line is one line of the table. A heading has no cells.
type line struct {
	Depth int
	Label string
	// Whole replaces Label where the line stands without its heading.
	Whole string
	Cells []cell // one for each lock
}

type cell struct {
	Text    string
	Notes   []string // the conditions of Text, each a footnote
	Tone    document.Tone
	outcome trial.Outcome // of a fault
	redsync redsyncPart   // in that outcome, if any
	// A cell with evidence has the kind of its tries or incidents, or the row of its guard. A cell of jobs has both.
	kind *catalogue.Fault
	row  *tally.Row
}

const (
	good    = document.Good
	costly  = document.Costly
	bad     = document.Bad
	unclear = document.Unclear
)

// about gives a cell the evidence of a kind, unless it has that of another.
func (c cell) about(k *catalogue.Fault) cell {
	if c.Text != notApplicable {
		c.kind = cmp.Or(c.kind, k)
	}
	return c
}

const (
	notApplicable = "n/a"
	never         = "never"
	absent        = "-"
	noAnswer      = "unknown"
)

// table has the lines of an answer, in blocks.
type table struct {
	r      *tally.Result
	locks  []*tally.Lock
	search *Search // nil unless the counts are those of versus
	// manual says where the reader finds the settings of a client.
	manual string
	// isInconclusive goes through all checks of the result, so it remembers its answer.
	isInconclusive func() bool
}

func tableOf(r *tally.Result) table {
	return table{r: r, locks: r.Locks(), manual: deployment.Manual, isInconclusive: sync.OnceValue(r.IsInconclusive)}
}

// whatBreaks is the first part of the answer.
func (t table) whatBreaks() document.Table {
	corner, _ := t.mode().blocks()
	return t.grid(corner, t.blocks()...)
}

func (t table) blocks() [][]line {
	_, all := t.mode().blocks()
	return slices.DeleteFunc(all, func(block []line) bool { return block == nil })
}

func (t table) line(depth int, label string, of func(*tally.Lock) cell) line {
	l := line{Depth: depth, Label: label}
	for _, lock := range t.locks {
		if lock.HasRun() {
			l.Cells = append(l.Cells, of(lock))
		} else {
			l.Cells = append(l.Cells, untestedCell)
		}
	}
	return l
}

var untestedCell = cell{Text: string(trial.Untested), Tone: unclear}

// kindLines has a line for each kind of fault. A worse moment has one only if its fault has none.
func (t table) kindLines(of func(*tally.Lock, *catalogue.Fault) cell) (all []line) {
	kinds := t.r.Kinds()
	for _, k := range kinds {
		l := t.line(1, k.Title, func(l *tally.Lock) cell { return of(l, k) })
		if slices.Contains(kinds, k.Below) {
			l.Depth, l.Label, l.Whole = 2, k.Indented, k.Title
		}
		if !k.SharesRow() || !slices.Contains(kinds, k.Of) {
			all = append(all, l)
		}
	}
	return all
}

// faults has the outcome of each kind of fault.
func (t table) faults() []line {
	return t.kindLines(func(l *tally.Lock, k *catalogue.Fault) cell { return t.faultCell(l, k).about(k) })
}

// unplanned counts the overlaps that no fault explains. It has a line for one kind, which may be nil, even without any.
func (t table) unplanned(always *catalogue.Fault) (all []line) {
	for _, k := range tally.Unplanned() {
		if k == always || t.hadIncident(k) {
			all = append(all, t.line(2, k.Title, func(l *tally.Lock) cell { return timesCell(l.Incidents(k.Name)).about(k) }))
		}
	}
	return under(line{Depth: 1, Label: "two holders, no injected fault:", Whole: "two holders, no injected fault"}, ", ", all)
}

func (t table) hadIncident(k *catalogue.Fault) bool {
	return slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return l.Incidents(k.Name) > 0 })
}

func timesCell(n int) cell {
	if n == 0 {
		return cell{Text: never}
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
			switch {
			case row.Label != like.Label:
			case row.Runs == 0:
				return untestedCell
			default:
				return of(row)
			}
		}
		return cell{Text: absent}
	})
}

// guardNames has the name of a guard for a heading, and the same with its article.
type guardNames struct{ short, whole string }

func guardName(row *tally.Row) guardNames {
	known := map[string]guardNames{
		"unfenced": {"lock alone", "the lock alone"}, "fenced": {"fencing token", "a fencing token"}, "fence": {"token on writes only", "a token on writes only"},
		"version": {"compare-and-set", "compare-and-set"}, workload.IdempotencyKey: {"idempotency key", "an idempotency key"},
	}
	return cmp.Or(known[row.Label], guardNames{row.Label, "the guard " + row.Label})
}

// withGuard ends a label, as in "Increments with a fencing token".
func withGuard(row *tally.Row) string { return "with " + guardName(row).whole }

// data says for each guard how much went wrong, and whether the work kept going.
func (t table) data() []line {
	var all []line
	heading := line{Label: "Wrong writes", Whole: "wrong writes"}
	if t.r.Settings.IsCounter() {
		heading = line{Label: "Updates lost", Whole: "updates lost"}
	}
	for _, g := range t.guards() {
		all = append(all, t.guardLine(1, withGuard(g), g, func(row *tally.Row) cell {
			c := t.dataCell(row)
			c.row = row
			return c
		}))
	}
	return under(heading, " ", all)
}

// under puts some lines below a heading. joint stands between both where a line stands alone.
func under(heading line, joint string, lines []line) []line {
	if lines == nil {
		return nil
	}
	for i, l := range lines {
		lines[i].Whole = cmp.Or(heading.Whole, heading.Label) + joint + l.Label
	}
	return append([]line{heading}, lines...)
}

func (t table) dataCell(row *tally.Row) cell {
	tries := tally.Cell(row.Trials)
	lacksEvidence := row.HasGap() || row.Unseen != nil || row.Error != nil || row.Added == 0 || row.Data != checker.Linearizable && row.Data != checker.NotLinearizable || len(tries) > 0 && tries.Worst() == trial.Untested
	switch {
	case t.r.Settings.IsCounter() && row.Lost > 0:
		return cell{Text: fmt.Sprintf("%d of %d", row.Lost, row.Added), Tone: bad}
	case t.r.Settings.IsCounter() && row.Wrong != nil: // a later write has made up for the loss
		return cell{Text: "0, but wrong", Tone: bad}
	case row.WrongWrites > 0 || row.Wrong != nil:
		return cell{Text: fmt.Sprintf("%d of %d", max(row.WrongWrites, 1), row.Added), Tone: bad}
	case lacksEvidence:
		return untestedCell
	case t.lostCombinedJobs(row):
		return cell{Text: "0", Notes: []string{"No write overwrote another, but the database lost whole jobs."}}
	case row.IsStuck() && len(row.StuckFences()) > 0:
		return cell{Text: "0, stuck", Tone: costly, Notes: []string{"The token counter was reset, so all writes failed until we raised the counter."}}
	case row.IsStuck():
		return cell{Text: "0, stuck", Tone: costly}
	case !row.Guarded && (row.TwoHolders > 0 || row.Random != nil): // each guard gets other random faults
		return cell{Text: "0, by luck", Tone: unclear}
	}
	return cell{Text: "0"}
}

// measures has the numbers that compare locks. With faults, the cells have the outages.
func (t table) measures() []line {
	if len(t.r.Kinds()) > 0 {
		return nil
	}
	return []line{t.line(0, "Longest outage", t.outageCell), t.speed()}
}

func (t table) speed() line {
	return t.guardLine(0, prose.Capital(writes(t.r))+" a second", t.guards()[0], speedCell)
}

// outageCell includes the tries that broke, and the times between the faults.
func (t table) outageCell(l *tally.Lock) cell {
	tries := t.lockTries(l)
	if slices.ContainsFunc(l.Rows, func(row *tally.Row) bool { return row.Stuck != nil && row.Outage.Length > 2*t.r.Settings.TTL }) {
		return outcomeCell(trial.Stuck, nil)
	}
	if worst := tries.WorstWork(); worst == trial.Stuck || worst == trial.Down {
		return outcomeCell(worst, nil)
	}
	return cell{Text: duration.Seconds(max(l.Outage(), tries.WithWork(trial.Back, trial.Held).Longest()))}
}

func speedCell(row *tally.Row) cell {
	rate, digits := float64(row.Added)/max(row.Worked.Seconds(), 0.001), 0
	if rate < 10 {
		digits = 1
	}
	return cell{Text: strconv.FormatFloat(rate, 'f', digits, 64)}
}

// verdicts has only the answers of Porcupine.
func (t table) verdicts() []line {
	if t.r.HitsOnlyDatabase() { // the evidence of each cell has the answer
		return nil
	}
	all := []line{
		t.line(1, "the lock: one holder at a time", holdersCell),
	}
	for _, g := range t.guards() {
		all = append(all, t.guardLine(1, "the "+dataName(t.r)+" "+withGuard(g), g, func(row *tally.Row) cell { return verdictCell(row.Data, row.Added) }))
	}
	return all
}

func holdersCell(l *tally.Lock) cell {
	answer, added := "", int64(0)
	for _, row := range l.Rows {
		answer, added = checker.WorseAnswer(answer, row.Holders), added+row.Added
	}
	return verdictCell(answer, added)
}

func verdictCell(answer string, writes int64) cell {
	switch {
	case answer == checker.NotLinearizable:
		return cell{Text: "no", Tone: bad}
	case answer == checker.Linearizable && writes > 0:
		return cell{Text: "yes", Tone: good}
	}
	return cell{Text: noAnswer, Tone: unclear}
}

// outages has the longest outage for each kind of fault, also if it broke the lock.
func (t table) outages() []line {
	return t.kindLines(func(l *tally.Lock, k *catalogue.Fault) cell {
		worst := l.Cell(k).WorstWork()
		tries := l.Cell(k).WithWork(worst)
		c := outcomeCell(worst, tries)
		switch {
		case !l.Applies(k):
			c = cell{Text: notApplicable}
		case worst == trial.Untested && l.Cell(k).Worst() != trial.Untested: // its trials have only sought two holders
			c = cell{Text: notMeasured}
		case worst == trial.Held && tries.Sum().WaitedForLease:
			c = cell{Text: duration.Seconds(tries.Longest()) + ", the lease"}
		case worst == trial.Held:
			c.Text = "no outage"
		case worst == trial.Back:
			c.Text = duration.Seconds(tries.Longest())
		case worst == trial.Down || worst == trial.Stuck:
			c.Text += " for " + duration.Seconds(tries.Longest())
		}
		return c
	})
}
