package answer

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// This file shows the parts of the year.

const sumTitle = "How the annual estimate adds up"

// yearInNumbers follows the first screen of the page. Without costs, it has only the reason for that.
func (t table) yearInNumbers() []document.Block {
	if !hasCosts(t.r.Year) {
		return t.yearTerms()
	}
	return panel("sum", sumTitle, t.yearSum(), t.yearTable(document.Page), t.yearTerms())
}

// assumptions lists each rate as the user would give it.
func (t table) assumptions() []document.Block {
	if !hasCosts(t.r.Year) {
		return nil
	}
	var all []string
	for _, a := range t.r.Year.Assumed {
		source := "our guess"
		if a.IsUsers {
			source = "yours"
		}
		if a.Kind() != annual.Pause || a.Rate > 0 {
			all = append(all, fmt.Sprintf("A %s %s: --assume %s (%s).", a.Kind().Of(), a.Kind().Did, a.Flag(3), source))
		}
	}
	return one(document.List{Items: document.Items(all...)})
}

// yearSum has all that a reader needs to redo the sum.
func (t table) yearSum() []document.Block {
	y := t.r.Year
	if !hasCosts(y) {
		return nil
	}
	faults := slices.DeleteFunc(slices.Clone(y.Assumed), func(a annual.Assumption) bool { return a.Rate == 0 || a.Kind() == annual.Pause })
	labels := lists.Map(faults, withLength)
	each := func(corner string, product func(faults float64, c annual.Cost, length time.Duration) string, total func(annual.Column) string) document.Block {
		return yearGrid(y.Columns, corner, append(slices.Clip(labels), "sum"), func(row int, col annual.Column) document.Cell {
			if row == len(faults) {
				return document.Cell{Text: total(col)}
			}
			a, cost := faults[row], col.Cost(faults[row].Fault)
			if cost == nil || product(1, *cost, a.Length) == "" {
				return countCell(nil, notMeasured)
			}
			return document.Cell{Text: fmt.Sprintf("%s × %d × %s", rough(a.Rate), cost.Times, product(a.Rate*float64(cost.Times), *cost, a.Length))}
		})
	}
	const (
		how = "Each cell reads: assumed faults per year × machines or zones × mean cost of one fault = cost per year. " +
			"That mean is over all machines, so it includes replicas whose faults cost nothing, and the recovery after the repair. All figures are rounded."
		meaning = `Downtime is the time during which a new job would start over a second late, averaged over the workers. "Below" marks an upper bound for an event that the test saw rarely or never.`
	)
	return slices.Concat(
		document.Paragraphs(document.Usual, how),
		one(each("Downtime in minutes", downtimeProduct, func(col annual.Column) string { return minutesOf(y, col) })),
		document.Paragraphs(document.Usual, onOverlaps(y)),
		one(each("Violations by server faults", violationProduct, func(col annual.Column) string { return withInterval(y.ByServers(col)) })),
		document.Paragraphs(document.Aside, joined(meaning, "Brackets give the 95 % confidence interval.", onRealRuns(y))),
	)
}

func downtimeProduct(faults float64, c annual.Cost, length time.Duration) string {
	if c.IsEndless {
		return neverRecovers
	}
	if c.Fault == annual.Jump.Name && c.Tries == 0 { // real servers have only its violations
		return ""
	}
	if c.Without == 0 {
		return "none seen"
	}
	seconds, minutes := rough(c.Without), amount(annual.Estimate{Mean: faults * c.Without / 60})
	if least := c.LeastAt(length); c.IsRange && rough(least) != seconds {
		return fmt.Sprintf("%s to %s s = %s to %s", rough(least), seconds, rough(faults*least/60), minutes)
	}
	return seconds + " s = " + minutes
}

func violationProduct(faults float64, c annual.Cost, _ time.Duration) string {
	switch e := c.TwoHolders; {
	case e == nil:
		return ""
	case e.Mean == 0:
		return "none seen"
	default:
		return withDigits(e.Mean, 2) + " = " + rough(faults*e.Mean)
	}
}

func onOverlaps(y *annual.Year) string {
	var all []string
	for _, col := range y.Columns {
		if col.Overlap >= 0.01 {
			all = append(all, rough(col.Overlap)+" minutes with "+col.Name)
		}
	}
	if all == nil {
		return ""
	}
	return "The sum includes the time during which independent faults take down a majority of the machines at once: " + plural.List(all, "and") + "."
}

func onRealRuns(y *annual.Year) (words string) {
	repeated := 0
	for _, col := range y.Columns {
		if col.IsReal && col.Unmeasured == "" && !col.IsManaged {
			words = "On real servers, three workers met each fault once on the master and, if the set-up has replicas, once on a replica. " +
				"The test ended long faults early, and assumes that the state at that moment lasts for the rest of the fault."
		}
		repeated += col.Repeated
	}
	if repeated > 0 {
		return joined(words, "The test repeated "+plural.Count(repeated, "run")+" that gave no measurement at first.")
	}
	return words
}
