package answer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/commands/hammer/year"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file says what a year costs, and which lock to take.

const notMeasured = "not measured"

// rough writes a number with two digits that count, but a tiny one with one.
func rough(x float64) string {
	if x <= 0 {
		return "0"
	}
	digits := 1 - int(math.Floor(math.Log10(x)))
	if x < 0.1 {
		digits--
	}
	unit := math.Pow(10, -float64(digits))
	text := strconv.FormatFloat(math.Round(x/unit)*unit, 'f', max(0, digits), 64)
	if strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// exactly gives a bound for what never happened.
func exactly(e year.Estimate) string {
	if e.Mean == 0 && e.High > 0 {
		return "below " + rough(e.High)
	}
	return rough(e.Mean)
}

// amount is for a sum of a year. A tiny one is mostly chance, so it gets a bound, too.
func amount(e year.Estimate) string {
	const tiny = 0.01
	if e.Mean < tiny && e.Mean+e.High > 0 {
		return exactly(year.Estimate{High: max(tiny, e.High)})
	}
	return exactly(e)
}

func withInterval(e *year.Estimate) string {
	switch {
	case e == nil:
		return notMeasured
	case e.Mean == 0:
		return exactly(*e)
	}
	return fmt.Sprintf("%s (%s to %s)", rough(e.Mean), rough(e.Low), rough(e.High))
}

// yearGrid has a column for each lock, and a row for each label.
func yearGrid(y *year.Year, corner string, labels []string, cellOf func(row int, col year.Column) document.Cell) document.Table {
	g := document.Table{Corner: corner, Groups: make([][]document.Row, 1)}
	for i, col := range y.Columns {
		if col.IsRecipe && i > 0 {
			col.Name = strings.TrimPrefix(col.Name, y.Columns[i-1].Name+" ")
		}
		g.Columns = append(g.Columns, document.Column{Name: col.Name})
	}
	for i, label := range labels {
		row := document.Row{Indent: 1, Label: label}
		for _, col := range y.Columns {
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

func hasCosts(y *year.Year) bool {
	return y != nil && slices.ContainsFunc(y.Columns, func(c year.Column) bool { return c.Unmeasured == "" })
}

// lostAs follows a unit of time that the budget limits.
func (t table) lostAs() string {
	if t.r.CountsStandstills() {
		return "without work"
	}
	return "of outage"
}

// yearTable is the second part of the answer.
func (t table) yearTable() []document.Block {
	y := t.r.Year
	if !hasCosts(y) {
		return nil
	}
	labels := []string{"machines", "minutes " + t.lostAs(), "faults with two holders"}
	if t.r.CountsStandstills() {
		labels = slices.Insert(labels, 2, "minutes of slow work")
	}
	return one(yearGrid(y, "What does a year cost?", labels, func(row int, col year.Column) document.Cell {
		switch {
		case row == 0:
			return document.Cell{Text: strconv.Itoa(col.Machines)}
		case row == 1 && !y.Fits(col):
			return document.Cell{Text: amount(col.Without), Detail: "over budget", Tone: costly}
		case row == 1:
			return document.Cell{Text: amount(col.Without)}
		case row < len(labels)-1:
			return document.Cell{Text: amount(col.Slow)}
		case col.TwoHolders == nil:
			return document.Cell{Text: notMeasured, Tone: unclear}
		}
		return document.Cell{Text: amount(*col.TwoHolders)}
	}))
}

// yearTerms says what the table rests on, and what it leaves out.
func (t table) yearTerms() (all []document.Block) {
	y := t.r.Year
	if hasCosts(y) {
		all = document.Paragraphs(document.Aside, joined(yearSettings(y), assumed(y), "Not counted: outages of a zone, and pauses of workers. For pauses:"))
		all = append(all, document.Code{Text: y.Odds})
	}
	for _, col := range cmp.Or(y, &year.Year{}).Columns {
		if col.Unmeasured != "" {
			all = append(all, document.Paragraph{Text: col.Name + " has no year: " + col.Unmeasured + ".", Style: document.Aside})
		}
		isLast := func(other year.Column) bool { return other.Command == col.Command && other.Name > col.Name }
		if col.Command != "" && !slices.ContainsFunc(y.Columns, isLast) {
			all = append(all, document.Code{Label: "for a year", Text: col.Command})
		}
	}
	return all
}

func yearSettings(y *year.Year) string {
	var simulated, real []string
	for _, col := range y.Columns {
		switch {
		case col.Unmeasured != "":
		case col.IsReal:
			real = append(real, col.Name)
		default:
			simulated = append(simulated, col.Name)
		}
	}
	times := "lease " + duration.Exact(y.TTL)
	if y.DownAfter > 0 {
		times += ", down-after " + duration.Exact(y.DownAfter)
	}
	if simulated == nil {
		return "Measured on real servers, " + times + "."
	}
	jobs := rough(y.Jobs) + " jobs a second"
	if y.Jobs < 0.5 {
		jobs = rough(60*y.Jobs) + " jobs a minute"
	}
	if real != nil {
		times += "; " + plural.List(real, "and") + " on real servers"
	}
	return "Simulated: " + jobs + ", " + times + "."
}

func withLength(a year.Assumption) string {
	length := duration.Exact(a.Length)
	if a.Length > 2*time.Hour && a.Length%time.Hour == 0 {
		length = fmt.Sprintf("%d h", a.Length/time.Hour)
	}
	return a.Kind().Count(rough(a.Rate)) + " (" + length + ")"
}

func assumed(y *year.Year) string {
	var all []string
	for _, a := range y.Assumed {
		if a.Rate > 0 {
			all = append(all, withLength(a))
		}
	}
	text := "Assumed for each machine and year (--assume): " + cmp.Or(strings.Join(all, ", "), "no fault") + "."
	if y.Cores > 0 {
		text += " A worker has " + plural.Count(y.Cores, "core") + "."
	}
	return text
}

func budgetOf(y *year.Year) string {
	percent := 100 * y.Budget.Seconds() / year.Length.Seconds()
	scale := 1e5
	for percent > 0 && percent*scale < 1 { // a tiny budget must not read 100 %
		scale *= 10
	}
	return fmt.Sprintf("%s (%s %%)", rough(y.Budget.Minutes()), strconv.FormatFloat(math.Round((100-percent)*scale)/scale, 'f', -1, 64))
}

// choice names the lock to take, its price, and the nearest assumption that changes that.
func (t table) choice() string {
	y := t.r.Year
	if y == nil || len(y.Candidates()) == 0 {
		return ""
	}
	guard, among := "", ""
	if t.advised() == nil { // the rule holds only behind a guard
		guard = "A paused holder defeats each lock, so guard the data: see docs/fencing.md."
	}
	if len(y.Candidates()) < len(y.Columns) {
		among = " That leaves out " + plural.List(leftOut(y), "and") + "."
	}
	if y.Take == "" {
		best := slices.MinFunc(y.Candidates(), func(a, b year.Column) int { return cmp.Compare(a.Without.Mean, b.Without.Mean) })
		return joined(guard, fmt.Sprintf("No measured lock keeps its minutes %s within a budget of %s a year. The nearest is %s, with %s.%s",
			t.lostAs(), budgetOf(y), best.Name, amount(best.Without), among), nearest(y))
	}
	return joined(guard, fmt.Sprintf("Take %s: its minutes %s, %s a year, fit a budget of %s.%s",
		y.Take, t.lostAs(), amount(y.Find(y.Take).Without), budgetOf(y), among), recipeAdvice(y), nearest(y))
}

func leftOut(y *year.Year) (names []string) {
	for _, col := range y.Columns {
		if col.Unmeasured != "" || col.IsSuspect {
			names = append(names, col.Name)
		}
	}
	return names
}

func recipeAdvice(y *year.Year) string {
	if !y.Find(y.Take).IsRecipe {
		return ""
	}
	return "docs/redsync.md has the recipe."
}

// span rounds a time for a sentence, as in "4.5 min" or "25 min".
func span(d time.Duration) string {
	if d > 2*time.Minute && d < 10*time.Minute {
		return rough(d.Minutes()) + " min"
	}
	return duration.Long(d)
}

func nearest(y *year.Year) string {
	c := y.Nearest
	if c == nil {
		return "No single assumption changes that."
	}
	than, then := "under ", "no measured lock fits"
	if c.IsMore {
		than = "over "
	}
	if c.Take != "" {
		then = "take " + c.Take
	}
	if c.IsLength {
		return "If " + fmt.Sprintf(c.Kind().Lasts, than+span(c.Length)) + ", " + then + "."
	}
	return "If each machine has " + than + c.Kind().Count(rough(c.Rate)) + " a year, " + then + "."
}

// forUnguardedWork compares the faults with two holders. They do not decide, because a pause breaks each lock.
func (t table) forUnguardedWork() string {
	y := t.r.Year
	if y == nil || y.Safest == nil {
		return ""
	}
	names := slices.Clone(y.Safest)
	for i, col := range y.Columns {
		if col.IsRecipe && i > 0 && slices.Contains(names, y.Columns[i-1].Name) { // that name stands for both
			names = slices.DeleteFunc(names, func(name string) bool { return name == col.Name })
		}
	}
	return "For unguarded work, " + plural.List(names, "and") + plural.Word(len(names), " has", " have") + " clearly the fewest two holders."
}
