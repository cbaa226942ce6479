package answer

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"lockchaos/internal/commands/versus/result"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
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
	p99        = figure{func(x runner.Loop) float64 { return x.P99.Seconds() * 1000 }, " ms"}
	rate       = figure{func(x runner.Loop) float64 { return x.Rate }, ""}
)

// in returns the figure of a loop with the digits on which all turns agree, but at most two. If they agree on none,
// it returns their range.
func (f figure) in(turns [][]runner.Loop, loop int) string {
	var values []float64
	for _, turn := range turns {
		values = append(values, f.of(turn[loop]))
	}
	least, most := slices.Min(values), slices.Max(values)
	for _, digits := range []int{2, 1} {
		if text := rounded(least, digits); text == rounded(most, digits) {
			return text + f.unit
		}
	}
	return rounded(least, 1) + "–" + rounded(most, 1) + f.unit
}

func rounded(value float64, digits int) string {
	near, _ := strconv.ParseFloat(strconv.FormatFloat(value, 'e', digits-1, 64), 64) // each float has this form
	if near <= 0 {
		return "0"
	}
	decimals := max(0, digits-1-int(math.Floor(math.Log10(near))))
	return strconv.FormatFloat(near, 'f', decimals, 64)
}

func costGrid(t *result.Table) Grid {
	g := Grid{Question: "What does it cost?", About: "The machines and the time that each lock needs. A Sentinel counts as no machine of its own.", Lines: []Line{machinesLine(t)}}
	if t.World == scenario.Simulation {
		return g
	}
	where := "All servers share one machine here."
	if t.World == scenario.Remote {
		where = "Each time includes the way to the remote nodes, and through their agents."
	}
	g.About += " A plain loop acquires and releases, without faults. Times are medians. The locks take turns, and a figure has only the digits on which its turns agree. " +
		where + " The round trip is added between clients and servers, and between a Redis and its replicas."
	g.Lines = append(g.Lines, nearMedian.line(t, "an acquire on one machine", false, 0), distantLine(t))
	if addsToken(t) {
		g.Lines = append(g.Lines, median.line(t, "the same with a fencing token", true, distantLoop))
	}
	g.Lines = append(g.Lines, rate.line(t, fmt.Sprintf("grants a second, %d clients", result.Contenders), false, 1))
	return g
}

func machinesLine(t *result.Table) Line {
	return lockLine(t, "machines", func(l *result.Lock) Entry {
		if l.Machines == 0 { // earlier releases did not count them
			return Entry{Text: "not known"}
		}
		return Entry{Text: fmt.Sprint(l.Machines)}
	})
}

// distantLoop is the index of the loop with one client and an added round trip.
const distantLoop = 2

func distantLine(t *result.Table) Line {
	return median.line(t, "an acquire, 2 ms round trip", false, distantLoop)
}

func (f figure) line(t *result.Table, title string, withToken bool, loop int) Line {
	return costLine(t, title, withToken, loop, func(turns [][]runner.Loop) Entry { return Entry{Text: f.in(turns, loop)} })
}

func addsToken(t *result.Table) bool {
	return slices.ContainsFunc(t.Locks, func(l *result.Lock) bool { return l.AddedToken })
}

func costLine(t *result.Table, title string, withToken bool, loop int, entry func([][]runner.Loop) Entry) Line {
	return lockLine(t, title, func(l *result.Lock) Entry {
		measured := l.Cost.Measured(withToken)
		lacksLoop := func(turn []runner.Loop) bool { return loop >= len(turn) }
		switch {
		case withToken && !l.AddedToken:
			return stateEntry(result.Impossible)
		case len(measured) > 0 && !slices.ContainsFunc(measured, lacksLoop):
			return entry(measured)
		case l.Cost.Busy:
			return Entry{Text: busy}
		case l.Cost.Error != "":
			return stateEntry(result.Undecided)
		}
		return stateEntry(result.Missing)
	})
}

func loopsGrid(t *result.Table) Grid {
	g := Grid{Question: "The cost in detail", About: "Each cell has the median of a granted acquire, its 99th percentile, and the grants in a second."}
	if t.World == scenario.Simulation {
		return g
	}
	for i, x := range result.Loops() {
		who, where := "one client", "one machine"
		if x.Hosts > 1 {
			who = fmt.Sprintf("%d clients", x.Hosts)
		}
		if x.Latency > 0 {
			where = fmt.Sprintf("%d ms round trip", 2*x.Latency.Milliseconds())
		}
		entry := func(turns [][]runner.Loop) Entry {
			return Entry{Text: median.in(turns, i), Detail: fmt.Sprintf("p99 %s, %s/s", p99.in(turns, i), rate.in(turns, i))}
		}
		g.Lines = append(g.Lines, costLine(t, who+", "+where, false, i, entry))
		if addsToken(t) {
			g.Lines = append(g.Lines, costLine(t, "the same with a fencing token", true, i, entry))
		}
	}
	return g
}
