package answer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/commands/versus/result"
)

// chart shows the grants of all locks under one fault, on one axis.
type chart struct {
	Title  string
	Height int
	Lanes  []lane
	Ticks  []tick
}

type lane struct {
	Label                 string
	Y                     int
	FaultX, FaultWidth    float64
	Axis, Strokes, Outage string
}

type tick struct {
	X    float64
	Text string
}

// The chart's measures, in the units of its viewBox.
const chartLeft, chartWidth, laneHeight = 104, 318, 13

func charts(t *result.Table) (all []chart) {
	for _, r := range t.Rows {
		if slices.ContainsFunc(r.Cells, func(c *result.Cell) bool { return c.Traffic != nil }) {
			all = append(all, chartOf(t, r))
		}
	}
	return all
}

func chartOf(t *result.Table, r *result.Row) chart {
	from, to := -700*time.Millisecond, time.Second
	for _, c := range r.Cells {
		if c.Traffic != nil {
			to = max(to, c.Traffic.End)
		}
	}
	x := func(at time.Duration) float64 {
		return chartLeft + float64(10*chartWidth*(at-from)/(to-from))/10
	}
	ch := chart{Title: r.Title, Height: (len(r.Cells) + 1) * laneHeight}
	outages := outageLine(t, r).Entries
	for i, c := range r.Cells {
		l := lane{Label: c.Column.Label(), Y: i * laneHeight, Outage: outages[i].Text}
		if tr := c.Traffic; tr != nil {
			var strokes strings.Builder
			for _, at := range tr.Grants {
				if at >= from {
					fmt.Fprintf(&strokes, "M%.1f 2v9", x(at))
				}
			}
			l.Strokes, l.Axis = strokes.String(), fmt.Sprintf("M%d 6.5H%.1f", chartLeft, x(tr.End))
			if tr.FaultEnd > 0 {
				l.FaultX, l.FaultWidth = x(0), max(2, x(tr.FaultEnd)-x(0))
			}
		}
		ch.Lanes = append(ch.Lanes, l)
	}
	for at := time.Duration(0); at <= to; at += (to / 7).Truncate(time.Second) + time.Second {
		ch.Ticks = append(ch.Ticks, tick{x(at), fmt.Sprintf("%.0f s", at.Seconds())})
	}
	return ch
}
