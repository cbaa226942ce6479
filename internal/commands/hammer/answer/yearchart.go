package answer

import (
	"cmp"
	"fmt"
	"html"
	"slices"

	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/plural"
)

// This file draws both prices of each lock for the first screen of the page.

// yearChart has a bar for the downtime of each lock, a line for the budget, and the violations.
func (t table) yearChart() []document.Block {
	y := t.r.Year
	if !hasCosts(y) {
		return nil
	}
	most := 1.15 * y.Budget.Minutes()
	for _, col := range y.Columns {
		most = min(max(most, 1.02*col.Without.Mean), 3*y.Budget.Minutes()) // a longer bar would make the others too small
	}
	percent := func(minutes float64) float64 { return 100 * min(1, minutes/max(most, 1e-9)) }
	chart := fmt.Sprintf(`<div class="year" style="--budget:%.1f%%"><div><small></small><span class="budget"><b>budget: %s min</b></span><small>downtime</small><small>violations</small></div>`,
		percent(y.Budget.Minutes()), budgetOf(y))
	var withSettings []string
	for i, col := range y.Columns {
		helpsUsersClient := col.IsReal && y.Helps(col)
		if i > 0 && isCured(col) && t.fits(col) == t.fits(y.Columns[i-1]) && !helpsUsersClient { // the settings decide nothing
			withSettings = append(withSettings, y.Columns[i-1].Name+" "+minutesOf(y, col))
			continue
		}
		tone, minutes, verdict := t.yearVerdict(col)
		bar := fmt.Sprintf(`<i style="width:%.1f%%"></i>`, percent(cmp.Or(col.Without.Low, col.Without.Mean)))
		if col.Without.Low > 0 {
			bar += fmt.Sprintf(`<i class="range" style="width:%.1f%%"></i>`, percent(col.Without.Mean)-percent(col.Without.Low))
		}
		chart += fmt.Sprintf(`<div class="is-%s"><span><b>%s</b> <small>%s</small></span><span class="track">%s</span><span class="minutes"><b>%s</b> <small>%s</small></span><span><b>%s</b></span></div>`,
			tone, html.EscapeString(clean.Line(col.Name, longestError)), plural.Count(col.Machines, "machine"), bar, minutes, verdict, violationsOf(y, col))
	}
	caption := joined(yearLoad(y), basisOf(y), onBorrowedViolations(y))
	if other := downAfters(t.r, y.DownAfter); other != nil && y.DownAfter > 0 {
		caption += " The estimate uses Sentinel's default down-after time, and the table of faults a shorter one (" + plural.List(other, "or") + "). --down-after sets both."
	}
	if slices.ContainsFunc(y.Columns, func(col annual.Column) bool { return col.Without.Low > 0 && !col.IsManaged }) {
		caption += " A range means that a worker had not recovered when the test ended a long fault early."
	}
	if withSettings != nil {
		caption += " Downtime in minutes with " + t.manual + ": " + plural.List(withSettings, "and") + "."
	}
	return one(document.Figure{Pictures: []document.Picture{{SVG: chart + "</div>"}}, Caption: caption})
}

func (t table) yearVerdict(col annual.Column) (tone document.Tone, minutes, verdict string) {
	y := t.r.Year
	minutes = minutesOf(y, col) + " min"
	switch {
	case col.Unmeasured != "":
		return unclear, "", notMeasured
	case y.NeverRecovers(col):
		return costly, neverRecovers, ""
	case col.IsSuspect || t.r.IsInconclusive():
		return unclear, minutes, "left out"
	case !y.Fits(col):
		return costly, minutes, budgetMissed(y, col)
	}
	return good, minutes, fitMark + " fits"
}
