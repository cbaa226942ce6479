package answer

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	table "lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/commands/versus/export"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/numeral"
)

// figure is one number of a loop.
type figure struct {
	of   func(runner.Loop) float64
	unit string
}

var (
	// A range in microseconds is narrow enough for a column of the terminal.
	nearMedian = figure{func(x runner.Loop) float64 { return x.Median.Seconds() * 1e6 }, "µs"}
	median     = figure{func(x runner.Loop) float64 { return x.Median.Seconds() * 1000 }, " ms"}
	rate       = figure{func(x runner.Loop) float64 { return x.Rate }, ""}
)

// in returns the figure of a loop with the digits on which all turns agree, but at most two. If they agree on none,
// it returns their range.
func (f figure) in(turns [][]runner.Loop, loop int) string {
	values := lists.Map(turns, func(turn []runner.Loop) float64 { return f.of(turn[loop]) })
	least, most := slices.Min(values), slices.Max(values)
	for _, digits := range []int{2, 1} {
		if text := rounded(least, digits); text == rounded(most, digits) {
			return text + f.unit
		}
	}
	return rounded(least, 1) + "–" + rounded(most, 1) + f.unit
}

func rounded(value float64, digits int) string {
	near := numeral.Round(value, digits, math.Round)
	if near <= 0 {
		return "0"
	}
	decimals := max(0, digits-1-int(math.Floor(math.Log10(near))))
	return strconv.FormatFloat(near, 'f', decimals, 64)
}

// The indexes of export.Loops: one client, several, and one with an added round trip.
const nearLoop, busyLoop, distantLoop = 0, 1, 2

// speed has the machines of each lock, and on real servers its times without faults.
func (t further) speed() []table.Line {
	all := []table.Line{{Label: "Cost"}, t.line("machines", func(l *export.Lock) table.Entry {
		if l.Machines == 0 {
			return table.Entry{Text: "not known"}
		}
		return table.Entry{Text: fmt.Sprint(l.Machines)}
	})}
	if t.World == scenario.Simulation {
		return all
	}
	all = append(all, t.figures("an acquire on one machine", nearMedian, false, nearLoop), t.figures("an acquire, 2 ms round trip", median, false, distantLoop))
	if slices.ContainsFunc(t.Locks, func(l *export.Lock) bool { return l.AddedToken }) {
		all = append(all, t.figures("the same with a token", median, true, distantLoop))
	}
	return append(all, t.figures(fmt.Sprintf("grants a second, %d workers", export.Contenders), rate, false, busyLoop))
}

func (t further) figures(label string, f figure, withToken bool, loop int) table.Line {
	return t.line(label, func(l *export.Lock) table.Entry {
		measured := l.Cost.Measured(withToken)
		lacksLoop := func(turn []runner.Loop) bool { return loop >= len(turn) }
		switch {
		case withToken && !l.AddedToken:
			return table.NotApplicable
		case len(measured) > 0 && !slices.ContainsFunc(measured, lacksLoop):
			return table.Entry{Text: f.in(measured, loop)}
		case l.Cost.Busy:
			return noted(table.Untested, "This machine was too busy to measure times.")
		}
		return table.Untested
	})
}
