package answer

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"lockchaos/internal/commands/hammer/annual"
	remedies "lockchaos/internal/engine/remedy"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/numeral"
	"lockchaos/internal/text/plural"
)

// This file says which lock to take, and what would change that.

// percentOf words a budget as the share of the time in which the work must go on.
func percentOf(budget time.Duration) string {
	percent := 100 * budget.Seconds() / annual.Length.Seconds()
	scale := 1e5
	for percent > 0 && percent*scale < 1 { // a tiny budget must not read 100 %
		scale *= 10
	}
	return numeral.Plain(math.Round((100-percent)*scale)/scale) + " %"
}

func isRoundShare(budget time.Duration) bool {
	share := budget.Seconds() / annual.Length.Seconds()
	return math.Abs(rounded(share, 2, math.Round)-share) <= share*1e-4
}

// goalOf words the budget as the user will know it: as a share if that is round, and otherwise in minutes.
func goalOf(y *annual.Year) string {
	if isRoundShare(y.Budget) {
		return percentOf(y.Budget)
	}
	return "the budget of " + budgetOf(y) + " minutes"
}

// mostByServers returns the violations of the lock whose servers cause the most, or nil if one was not measured.
func mostByServers(y *annual.Year) (most *annual.Estimate) {
	for _, col := range y.Columns {
		switch e := y.ByServers(col); {
		case e == nil && !col.IsFixed():
			return nil
		case e != nil && (most == nil || e.High > most.High):
			most = e
		}
	}
	return most
}

func violationCount(number string) string {
	if number == "1" {
		return "1 violation"
	}
	return number + " violations"
}

// withoutGuard advises a reader who has no guard for the data: it warns that no lock is enough, and names the safest
// set-up within the budget if the estimate has chosen another. It returns "" if neither applies.
func (t table) withoutGuard() (words string) {
	y := t.r.Year
	switch {
	case y == nil || len(y.Candidates()) == 0:
		return ""
	case y.IsUnguarded:
		words = "No lock stops a paused worker from writing, or a killed job from running twice. Give each job an idempotency key."
	case t.advised() == nil: // the rule holds only behind a guard
		words = "No lock stops a paused worker from writing after its lease has expired, so protect the data as docs/fencing.md describes."
	}
	if safer := y.WithoutAGuard(); safer != y.Take && y.Find(safer).TwoHolders != nil && y.Dominant() == nil {
		words = joined(words, "For unprotected data, the estimate's safest set-up within the budget is "+safer+".")
	}
	return words
}

// choice names the lock to take, both its prices, and the nearest budget that changes that. more is what a terminal has no
// room for, such as the nearest assumption.
func (t table) choice() (words, more string) {
	y := t.r.Year
	if y == nil || len(y.Candidates()) == 0 {
		return "", ""
	}
	const label = "Estimate:"
	goal, among := goalOf(y), ""
	if names := namesOf(y.Columns, func(col annual.Column) bool { return !col.IsFixed() && withFixes(y, col).IsSuspect }); names != nil {
		among = "The comparison leaves out " + plural.List(names, "and") + ", because of the problems above."
	}
	if missing := lists.Map(y.Missing(), nameOfColumn); missing != nil {
		return joined(label, "We recommend no set-up, because the estimate for "+plural.List(missing, "and")+" is missing.", t.onOthersThatFit("")), ""
	}
	if y.Take == "" && y.NeverRecovers(nearestToBudget(y)) {
		return joined(label, "No set-up meets a budget, because a client that never recovers stays down until you restart it.", among), ""
	}
	if y.Take == "" {
		best := nearestToBudget(y)
		if isRoundShare(y.Budget) {
			goal += ", which allows " + budgetOf(y) + " minutes of downtime a year"
		}
		return joined(label, fmt.Sprintf("%s %s. The set-up with the least downtime is %s.", noneMeets(y), goal, withZones(y, best)),
			t.price(best), among, onWideRange(y), onOtherBudget(y)), onOtherAssumption(y)
	}
	taken, rank := y.Find(y.Take), "is the smallest set-up that meets"
	isRival := func(col annual.Column) bool {
		return y.Fits(col) && col.Machines == taken.Machines && col.Name != taken.Name
	}
	switch {
	case len(namesOf(y.Columns, func(col annual.Column) bool { return !col.IsFixed() })) == 1:
		rank = "meets"
	case y.IsUnguarded:
		rank = "is the safest set-up that meets"
	case slices.ContainsFunc(y.Candidates(), isRival):
		rank = "is the best of the smallest set-ups that meet"
	}
	words = joined(label, fmt.Sprintf("%s %s %s.", withZones(y, taken), rank, goal), t.price(taken), onTwoSettings(taken), onOneZone(y, taken),
		onTwoHolders(y), among, t.onOthersThatFit(y.Take), onWideRange(y), onOtherBudget(y))
	return words, joined(onOtherAssumption(y), t.onSentinels(taken))
}

func noneMeets(y *annual.Year) string {
	if mayFit(y, nearestToBudget(y)) {
		return "No set-up is sure to meet"
	}
	return "No set-up meets"
}

func namesOf(all []annual.Column, fits func(annual.Column) bool) []string {
	return lists.Map(lists.Where(all, fits), nameOfColumn)
}

func nameOfColumn(col annual.Column) string { return col.Name }

// withZones names a lock with the zones that its estimate assumes.
func withZones(y *annual.Year, col annual.Column) string {
	switch {
	case y.InOneZone(col) == 0:
		return col.Name
	case col.Machines == 2:
		return col.Name + " across two zones"
	}
	return col.Name + " across three zones"
}

func onTwoSettings(col annual.Column) string {
	if col.SecondCure == nil {
		return ""
	}
	return "The same client needs both settings: one for an unplanned failover, and one for a planned one."
}

func onOneZone(y *annual.Year, col annual.Column) string {
	switch minutes := y.InOneZone(col); {
	case minutes == 0:
		return ""
	case minutes > y.Budget.Minutes():
		return "In one zone, it is down for about " + rough(minutes) + " minutes, over budget."
	}
	return "It also fits the budget in one zone."
}

// price has the figures of a lock, and the faults after which the table found it stuck.
func (t table) price(col annual.Column) string {
	y := t.r.Year
	words := "It has " + minutesOf(y, col) + " minutes of downtime"
	switch servers := y.ByServers(col); {
	case servers == nil:
		words += " a year. The violations that its servers cause were not measured."
	case y.ExpiryOf(col).Total() != nil: // those are the same with any servers
		words += " a year, and its servers cause " + violationCount(amount(*servers)) + "."
	default:
		words += " and " + violationCount(amount(*servers)) + " a year."
	}
	if l := t.r.LockOf(col); l != nil && col.Cure == nil {
		if stuck := l.StuckTrials(); len(stuck) > 0 {
			words = joined(words, "On a contended key, the work stayed stuck after "+nouns(stuck)+", and the estimate may not include that downtime.")
		}
	}
	return words
}

// onOthersThatFit keeps a reader from leaving a set-up that is good enough.
func (t table) onOthersThatFit(taken string) string {
	others := namesOf(t.r.Year.Columns, func(col annual.Column) bool { return col.Name != taken && t.fits(col) })
	if others == nil {
		return ""
	}
	return "If you already run a set-up with a " + fitMark + ", its downtime is no reason to replace it."
}

// onWideRange follows the choice if a set-up may or may not fit, and one that fits would be smaller or is missing.
func onWideRange(y *annual.Year) string {
	col := lists.Find(y.Candidates(), func(col annual.Column) bool {
		return mayFit(y, col) && col.Without.Mean <= y.Budget.Minutes() && (y.Take == "" || col.Machines < y.Find(y.Take).Machines)
	})
	if col.Name == "" {
		return ""
	}
	unknown := func(term annual.Term) float64 { return term.Total().High - term.Total().Mean }
	widest := slices.MaxFunc(y.DowntimeTerms(col), func(a, b annual.Term) int { return cmp.Compare(unknown(a), unknown(b)) })
	return fmt.Sprintf("%s may fit, but its range is wide, most of all for %s: by the trials, one such fault costs %s s.", col.Name, widest.Fault, amount(widest.Each))
}

// nearestToBudget returns the candidate with the fewest minutes. The year must have one.
func nearestToBudget(y *annual.Year) annual.Column {
	return slices.MinFunc(y.Candidates(), func(a, b annual.Column) int { return cmp.Compare(a.Without.Mean, b.Without.Mean) })
}

// onTwoHolders gives the reason for the choice, if nothing guards the data.
func onTwoHolders(y *annual.Year) string {
	fitting := lists.Where(y.Candidates(), y.Fits)
	switch {
	case !y.IsUnguarded || len(fitting) == 1:
		return ""
	case slices.ContainsFunc(fitting, func(c annual.Column) bool { return c.TwoHolders == nil }):
		return "No other set-up within the budget violated mutual exclusion under fewer faults."
	}
	return "No other set-up within the budget has clearly fewer violations."
}

// onSentinels links to the steps without which a replaced machine blocks a later failover.
func (t table) onSentinels(taken annual.Column) string {
	if l := t.r.LockOf(taken); l != nil && l.DownAfter > 0 {
		return remedies.ReplaceSentinel
	}
	return ""
}

func then(y *annual.Year, take string) string {
	if take == "" {
		return "no set-up fits the budget"
	}
	if len(y.Columns) == 1 {
		return take + " fits"
	}
	return "use " + withZones(y, y.Find(take))
}

// onOtherBudget names the nearest budget that changes the choice.
func onOtherBudget(y *annual.Year) string {
	switch b := y.NearestBudget; {
	case b == nil:
		return ""
	case b.Take == "":
		other := *y
		other.Budget = b.Budget
		return noneMeets(&other) + " " + percentOf(b.Budget) + "."
	case b.Budget < y.Budget:
		return "For " + percentOf(b.Budget) + " uptime or more, " + then(y, b.Take) + "."
	default:
		return "For " + percentOf(b.Budget) + " uptime, " + then(y, b.Take) + "."
	}
}

// onOtherAssumption names the assumption that decides: the one whose smallest change leads to another choice.
func onOtherAssumption(y *annual.Year) string {
	if y.Nearest == nil {
		return "No single assumption changes the choice."
	}
	return "The choice depends most on --assume " + y.Nearest.Fault + ": if " + condition(y.Nearest) + ", " + then(y, y.Nearest.Take) + "."
}

// span rounds a time for a sentence, as in "4.5 min" or "25 min".
func span(d time.Duration) string {
	switch {
	case d > 2*time.Hour && d < 10*time.Hour:
		return rough(d.Hours()) + " h"
	case d > 2*time.Minute && d < 10*time.Minute:
		return rough(d.Minutes()) + " min"
	}
	return duration.Long(d)
}

// condition says "about", because the cost of a length lies between simulated ones.
func condition(c *annual.Change) string {
	beyond := " or less"
	if c.IsMore {
		beyond = " or more"
	}
	if c.IsLength {
		return fmt.Sprintf(c.Kind().Lasts, "about "+span(c.Length)+beyond)
	}
	return "each " + c.Kind().Of() + " has about " + c.Kind().Count(rough(c.Rate)) + " a year" + beyond
}
