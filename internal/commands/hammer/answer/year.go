package answer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file says what a year costs.

const (
	yearTitle               = "Annual estimate"
	notMeasured, notCounted = "not measured", "not counted"
	neverRecovers           = "never recovers"
	fitMark                 = "✓"
	// tiny is the smallest sum of a year that gets a number of its own.
	tiny = 0.01
)

// rough writes a number with two digits that count, but a tiny one with one.
func rough(x float64) string {
	if x < 0.1 {
		return withDigits(x, 1)
	}
	return withDigits(x, 2)
}

// mostDigits is the precision of a float64.
const mostDigits = 16

func withDigits(x float64, digits int) string {
	if x <= 0 {
		return "0"
	}
	decimals := digits - 1 - int(math.Floor(math.Log10(x)))
	unit := math.Pow(10, -float64(decimals))
	text := strconv.FormatFloat(math.Round(x/unit)*unit, 'f', max(0, decimals), 64)
	if strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// boundOf rounds the upper end of an estimate up to 1, 2 or 5 of a unit.
func boundOf(e annual.Estimate) string {
	x := max(tiny, e.High)
	unit := math.Pow(10, math.Floor(math.Log10(x)))
	for _, step := range []float64{1, 2, 5} {
		if x <= step*unit {
			return rough(step * unit)
		}
	}
	return rough(10 * unit)
}

// isVague reports whether a sum of a year would change with the seed, because it is tiny or rests on few tries.
func isVague(e annual.Estimate) bool {
	const wide = 2.5
	return e.Mean < tiny || e.High > wide*e.Mean
}

// amount writes a sum of a year, or a bound for a vague one.
func amount(e annual.Estimate) string {
	if isVague(e) {
		return "below " + boundOf(e)
	}
	return rough(e.Mean)
}

func numberIn(text string) float64 {
	x, _ := strconv.ParseFloat(text, 64) // withDigits has written it
	return x
}

// budgetOf writes the minutes of the budget. Those of a share lose their fraction, unless that decides for a lock.
func budgetOf(y *annual.Year) string {
	minutes := y.Budget.Minutes()
	digits := max(2, len(strconv.Itoa(int(minutes))))
	if y.Budget%time.Second == 0 && minutes < 100 {
		digits += 2
	}
	misleads := func(col annual.Column) bool {
		return (col.MostMinutes() <= numberIn(withDigits(minutes, digits))) != y.Fits(col)
	}
	for digits < mostDigits && slices.ContainsFunc(y.Columns, misleads) {
		digits++
	}
	return withDigits(minutes, digits)
}

// minutesOf gives both ends of a range, of an error above a third, and of one that reaches beyond the budget. The upper
// end has enough digits to stand on its true side of the budget.
func minutesOf(y *annual.Year, col annual.Column) string {
	if y.NeverRecovers(col) {
		return neverRecovers
	}
	e, lead, most := col.Without, "", rough(col.Without.Mean)
	switch least, isNarrow := e.Mean-col.Below, e.High <= 4*e.Mean/3 && !mayFit(y, col); {
	case e.Low > 0 && rough(e.Low) != most:
		lead = rough(e.Low) + " to "
	case !isNarrow && least >= e.High/10 && least >= tiny:
		lead, most = rough(least)+" to ", rough(e.High)
	case !isNarrow && e.High > 0, isVague(e):
		lead, most = "below ", boundOf(e)
	}
	budget := numberIn(budgetOf(y))
	for digits := 2; digits <= mostDigits && (numberIn(most) <= budget) != y.Fits(col); digits++ {
		most = withDigits(col.MostMinutes(), digits)
	}
	return lead + most
}

// mayFit reports whether only the error of an estimate reaches beyond the budget.
func mayFit(y *annual.Year, col annual.Column) bool {
	return !y.Fits(col) && col.Without.Mean <= y.Budget.Minutes()
}

func budgetMissed(y *annual.Year, col annual.Column) string {
	if mayFit(y, col) {
		return "may miss"
	}
	return "over budget"
}

func withInterval(e *annual.Estimate) string {
	switch {
	case e == nil:
		return notMeasured
	case e.Mean == 0:
		return amount(*e)
	}
	return fmt.Sprintf("%s (%s to %s)", rough(e.Mean), rough(e.Low), rough(e.High))
}

// yearGrid has a row for each label.
func yearGrid(columns []annual.Column, corner string, labels []string, cellOf func(row int, col annual.Column) document.Cell) document.Table {
	g := document.Table{Corner: corner, Groups: make([][]document.Row, 1)}
	for _, col := range columns {
		g.Columns = append(g.Columns, document.Column{Name: col.Name})
	}
	for i, label := range labels {
		row := document.Row{Indent: 1, Label: strings.TrimSpace(label)}
		if row.Label != label {
			row.Indent++
		}
		for _, col := range columns {
			c := document.Cell{Text: notMeasured, Tone: unclear}
			if col.Unmeasured == "" {
				c = cellOf(i, col)
			}
			row.Cells = append(row.Cells, c)
		}
		g.Groups[0] = append(g.Groups[0], row)
	}
	return g
}

func hasCosts(y *annual.Year) bool {
	return y != nil && slices.ContainsFunc(y.Columns, func(c annual.Column) bool { return c.Unmeasured == "" })
}

func isCured(col annual.Column) bool { return col.Cure != nil }

// withCure returns the column of a lock with other settings, or else its own.
func withCure(y *annual.Year, col annual.Column) annual.Column {
	next := 1 + slices.IndexFunc(y.Columns, func(c annual.Column) bool { return c.Name == col.Name })
	if next < len(y.Columns) && isCured(y.Columns[next]) {
		return y.Columns[next]
	}
	return col
}

// fits reports whether a lock gets the mark for the budget.
func (t table) fits(col annual.Column) bool {
	return col.Unmeasured == "" && !col.IsSuspect && !t.r.IsInconclusive() && t.r.Year.Fits(col)
}

func (t table) downtimeCell(col annual.Column) document.Cell {
	c := document.Cell{Text: minutesOf(t.r.Year, col)}
	switch {
	case t.fits(col):
		c.Mark, c.Tone = fitMark, good
	case !t.r.Year.Fits(col):
		c.Detail, c.Tone = budgetMissed(t.r.Year, col), costly
	}
	return c
}

// violationsOf is a lower end if only those of the servers are unknown.
func violationsOf(y *annual.Year, col annual.Column) string {
	switch expired := y.ExpiryOf(col).Total(); {
	case col.TwoHolders != nil:
		return amount(*col.TwoHolders)
	case expired != nil && expired.Mean >= tiny:
		return "at least " + rough(expired.Mean)
	}
	return notMeasured
}

// countCell has the words for a count that may be missing.
func countCell(e *annual.Estimate, ifMissing string) document.Cell {
	switch {
	case e != nil:
		return document.Cell{Text: amount(*e)}
	case ifMissing == notMeasured:
		return document.Cell{Text: ifMissing, Tone: unclear}
	}
	return document.Cell{Text: ifMissing}
}

// yearTable is the second part of the answer. Only the page has the violations with client settings.
func (t table) yearTable(from document.Depth) []document.Block {
	y := t.r.Year
	if !hasCosts(y) {
		return nil
	}
	var labels []string
	var cells []func(annual.Column) document.Cell
	add := func(isShown bool, label string, cell func(annual.Column) document.Cell) {
		if isShown {
			labels, cells = append(labels, label), append(cells, cell)
		}
	}
	violations := func(col annual.Column) document.Cell {
		if text := violationsOf(y, col); text != notMeasured {
			return document.Cell{Text: text}
		}
		return countCell(nil, notMeasured)
	}
	hasCauses := slices.ContainsFunc(y.Columns, func(col annual.Column) bool { return y.ExpiryOf(col).Total() != nil })
	hasCuredCount := slices.ContainsFunc(y.Columns, func(col annual.Column) bool { return isCured(col) && col.TwoHolders != nil })
	add(true, "machines", func(col annual.Column) document.Cell { return document.Cell{Text: strconv.Itoa(col.Machines)} })
	add(true, "downtime in minutes", t.downtimeCell)
	add(slices.ContainsFunc(y.Columns, isCured), " with client settings", func(col annual.Column) document.Cell { return t.downtimeCell(withCure(y, col)) })
	add(hasRareJobs(y), "delayed jobs", func(col annual.Column) document.Cell { return document.Cell{Text: delayedJobs(y, col)} })
	add(true, "mutual-exclusion violations", violations)
	add(hasCauses, " by job overruns", func(col annual.Column) document.Cell { return countCell(y.ExpiryOf(col).Overruns, notCounted) })
	add(hasCauses, " by worker pauses", func(col annual.Column) document.Cell { return countCell(y.ExpiryOf(col).Pauses, notCounted) })
	add(hasCauses, " by server faults", func(col annual.Column) document.Cell { return countCell(y.ByServers(col), notMeasured) })
	add(hasCuredCount && !hasCauses && from == document.Page, " with client settings", func(col annual.Column) document.Cell { return violations(withCure(y, col)) })
	plain := slices.DeleteFunc(slices.Clone(y.Columns), isCured)
	return one(yearGrid(plain, yearTitle, labels, func(row int, col annual.Column) document.Cell { return cells[row](col) }))
}

// yearTerms says what the table rests on, and what it leaves out.
func (t table) yearTerms() (all []document.Block) {
	y := t.r.Year
	if hasCosts(y) {
		legend := ""
		if slices.ContainsFunc(y.Columns, t.fits) {
			legend = fmt.Sprintf("%s Fits the budget of %s minutes.", fitMark, budgetOf(y))
		}
		all = slices.Concat(
			aside(joined(legend, t.linkToSettings()), joined(yearTimeouts(y), basisOf(y))),
			beyondScreen(aside(yearLoad(y))),
			aside(onJobs(y), onHiddenExpiries(y), onStandIns(y)),
			beyondScreen(aside(onManaged(y))),
			t.onLostChances(),
		)
	}
	for _, col := range cmp.Or(y, &annual.Year{}).Columns {
		if col.Unmeasured != "" {
			all = append(all, document.Paragraph{Text: col.Name + " has no estimate: " + col.Unmeasured + ".", Style: document.Aside})
		}
		all = append(all, aside(onRealServers(col))...)
	}
	return all
}

// beyondScreen keeps some blocks for the page, a review and --verbose, so that the default output fits a terminal.
func beyondScreen(blocks []document.Block) []document.Block {
	if len(blocks) == 0 {
		return nil
	}
	return one(document.Details{From: document.Comment, Blocks: blocks})
}

// hasRareJobs reports whether most minutes of downtime meet no job.
func hasRareJobs(y *annual.Year) bool { return y.Jobs > 0 && y.Jobs*time.Minute.Seconds() < 1 }

// delayedJobs counts those that arrive during the downtime.
func delayedJobs(y *annual.Year, col annual.Column) string {
	if y.NeverRecovers(col) {
		return "all until a restart"
	}
	perMinute := y.Jobs * time.Minute.Seconds()
	return amount(annual.Estimate{Mean: perMinute * col.Without.Mean, High: perMinute * col.Without.High})
}

// onJobs says what the estimate assumes of rare jobs, and of times that vary.
func onJobs(y *annual.Year) (words string) {
	if hasRareJobs(y) || y.Expiries != nil {
		words = "Jobs arrive at random and wait for the lock."
	}
	if d := y.Work; d != nil {
		words = joined(words, fmt.Sprintf("For server faults, the estimate assumes that each job takes %s, your mean job length.", span(d.Mean)), joined(d.Warnings...))
	}
	if d := y.AssumptionOf(annual.Pause.Name).Lengths; d != nil {
		words = joined(words, joined(d.Warnings...))
	}
	return words
}

func onManaged(y *annual.Year) string {
	if !slices.ContainsFunc(y.Columns, func(col annual.Column) bool { return col.IsManaged }) {
		return ""
	}
	m := y.Managed
	return fmt.Sprintf("The estimate assumes that the managed Redis replaces its primary after %s (--assume failover) if the primary dies, crashes, loses its zone or stays unreachable. "+
		"A shorter fault counts as a hang, and an upgrade as a planned failover of %s (--assume maintenance). "+
		"The replica lags by %s (--assume lag), and a fault of the replica causes no downtime.",
		duration.Exact(m.Failover), duration.Exact(m.Maintenance), duration.Exact(m.Lag))
}

// onStandIns labels each figure of real servers that was not measured with the user's client, lease and jobs.
func onStandIns(y *annual.Year) (words string) {
	if i := slices.IndexFunc(y.Columns, func(col annual.Column) bool { return col.Shortened != nil }); i >= 0 {
		s := y.Columns[i].Shortened
		words = fmt.Sprintf("To save time, the client's recovery was measured with a lease of %s and jobs of %s. The effect of your own lease and job length is calculated.", duration.Exact(s.TTL), span(s.Work))
	}
	return joined(words, onBorrowedViolations(y))
}

// onBorrowedViolations says where a lock on real servers gets those by server faults.
func onBorrowedViolations(y *annual.Year) (words string) {
	for _, from := range []struct {
		source annual.Source
		words  string
	}{{annual.BySimulation, "the simulation of a built-in lock on the same servers"}, {annual.ByModel, "the failover model of chaos odds"}} {
		if names := namesOf(y.Columns, func(col annual.Column) bool { return col.ViolationsFrom == from.source && !isCured(col) }); names != nil {
			words = joined(words, "For "+plural.List(names, "and")+", the violations by server faults come from "+from.words+".")
		}
	}
	return words
}

// basisOf tells the measured from the assumed, and names the causes that have no input.
func basisOf(y *annual.Year) string {
	const basis = "Each fault's effect is measured, and its frequency assumed (--assume)."
	measured := max(0, slices.IndexFunc(y.Columns, func(col annual.Column) bool { return col.Unmeasured == "" }))
	switch e := y.ExpiryOf(y.Columns[measured]); {
	case e.Overruns == nil && e.Pauses == nil:
		return basis + " Worker pauses and job overruns are not counted."
	case e.Pauses == nil:
		return basis + " Worker pauses are not counted."
	case e.Overruns == nil:
		return basis + " Job overruns are not counted."
	}
	return basis
}

// onLostChances names the command that measures two holders again, after a "what if" with another length of a fault.
func (t table) onLostChances() []document.Block {
	isLost := func(col annual.Column) bool {
		return col.TwoHolders == nil && col.Unmeasured == "" && (!col.IsReal || col.ViolationsFrom != "") && !isCured(col)
	}
	if !slices.ContainsFunc(t.r.Year.Columns, isLost) {
		return nil
	}
	return append(aside("The saved result cannot give the violations for a fault of another length. To measure them, run:"), document.Code{Text: t.r.Command})
}

// onRealServers gives the assumption of a standby, and the reason for a range.
func onRealServers(col annual.Column) (words string) {
	if col.Promotion > 0 {
		words = fmt.Sprintf("For %s, the estimate assumes that the standby is promoted after %s (--down-after).", col.Name, duration.Exact(col.Promotion))
	}
	if col.Saw != "" && !col.IsManaged { // the table has what its workers saw
		words = joined(words, fmt.Sprintf("With %s, a worker had not recovered when the test ended a fault early: %s. The upper end of the range assumes that this lasts for the whole fault.", col.Name, col.Saw))
	}
	return words
}

// yearTimeouts says where the costs come from, and names the timeouts, which may differ from those of the first table.
func yearTimeouts(y *annual.Year) string {
	terms := "lease " + duration.Exact(y.TTL)
	if y.DownAfter > 0 {
		terms += ", down-after " + duration.Exact(y.DownAfter)
	}
	isMeasured := func(col annual.Column) bool { return col.Unmeasured == "" && !isCured(col) }
	real := namesOf(y.Columns, func(col annual.Column) bool { return isMeasured(col) && col.IsReal })
	switch len(real) {
	case 0:
		return "Simulated: " + terms + "."
	case len(namesOf(y.Columns, isMeasured)):
		return "On real servers: " + terms + "."
	}
	return "Simulated, but " + plural.List(real, "and") + " on real servers: " + terms + "."
}

// withLength begins with the key of --assume.
func withLength(a annual.Assumption) string {
	length := duration.Exact(a.Length)
	if a.Length >= time.Hour && a.Length%time.Hour == 0 {
		length = fmt.Sprintf("%d h", a.Length/time.Hour)
	}
	return fmt.Sprintf("%s: a %s %s (%s)", a.Fault, a.Kind().Of(), a.Kind().Did, length)
}
