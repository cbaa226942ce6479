package answer

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/oracle"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/document"
	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
	"lockchaos/report/clean"
)

// This file draws what Porcupine has found for two holders. Porcupine's own page needs a script, which a mail or a
// printer does not run.

// The measures of the picture, in pixels.
const (
	orderLeft = 44.0
	orderTop  = 26.0
	orderLane = 68.0
	callTall  = 24.0
)

// order lays out the calls by the order of their starts and ends, not by their times.
type order struct {
	strings.Builder
	workers []string
	edges   []int64
	// isOfWork is set if a hold lasts until its last write, and not only for its lease.
	isOfWork bool
}

func porcupinePicture(e *tally.Exhibit) document.Picture {
	calls := slices.SortedStableFunc(slices.Values(e.Calls), func(a, b oracle.HolderCall) int { return cmp.Compare(a.To, b.To) })
	o := &order{isOfWork: e.Property == oracle.PropertyWork}
	for _, c := range calls {
		if !slices.Contains(o.workers, c.Worker) {
			o.workers = append(o.workers, c.Worker)
		}
		o.edges = append(o.edges, c.From, c.To)
	}
	slices.Sort(o.edges)
	o.edges = slices.Compact(o.edges)
	illegal := calls[slices.IndexFunc(calls, func(c oracle.HolderCall) bool { return c.Step == 0 })]
	fmt.Fprintf(o, `<svg xmlns="http://www.w3.org/2000/svg" class="pic porcupine" role="img" aria-label="Porcupine's order of the calls" viewBox="0 0 %.0f %.0f">`,
		lineWide, orderTop+orderLane*float64(len(o.workers)))
	for i, worker := range o.workers {
		o.text(orderLeft-10, orderTop+orderLane*float64(i)+16, "end", clean.Line(worker, 6))
	}
	for _, c := range calls {
		o.call(c, c == illegal)
	}
	return document.Picture{Title: "Porcupine: the lock had two holders", SVG: o.String() + "</svg>", Caption: o.caption(calls, illegal)}
}

func (o *order) text(x, y float64, class, words string) {
	fmt.Fprintf(o, `<text x="%.1f" y="%.1f" class="%s">%s</text>`, x, y, class, html.EscapeString(words))
}

// call draws a box. A line in it marks the point at which the call takes effect, or cannot.
func (o *order) call(c oracle.HolderCall, isIllegal bool) {
	slot := (lineWide - orderLeft - 10) / float64(len(o.edges))
	left, right := orderLeft+slot*float64(slices.Index(o.edges, c.From)), orderLeft+slot*float64(slices.Index(o.edges, c.To)+1)-4
	top, what := orderTop+orderLane*float64(slices.Index(o.workers, c.Worker)), "unlocks"
	if c.Locks {
		what = "locks"
	}
	fmt.Fprintf(o, `<rect x="%.1f" y="%.1f" width="%.1f" height="%.0f" rx="4" class="promise h0"/>`, left, top, right-left, callTall)
	o.text((left+right)/2, top+16, "mid", what)
	at := timeOf(c)
	if !c.Locks && o.isOfWork { // a delayed write takes effect at some time after its call
		at = "≥ " + at
	}
	o.text(right, top+callTall+13, "mute end", at)
	class, label := "stop", fmt.Sprint("legal step ", c.Step)
	if isIllegal {
		class, label = "harm", "illegal: the lock is taken"
	}
	if c.Step > 0 || isIllegal {
		fmt.Fprintf(o, `<path d="M%.1f %.1fv%.0f" class="%s"/>`, right-7, top-5, callTall+8, class)
		o.text(max(right, 6.4*float64(len(label))), top-9, "halo end", label)
	}
}

func timeOf(c oracle.HolderCall) string { return duration.Exact(c.At.Round(time.Millisecond)) }

func (o *order) caption(calls []oracle.HolderCall, illegal oracle.HolderCall) string {
	others := slices.DeleteFunc(slices.Clone(o.workers), func(worker string) bool { return worker == illegal.Worker })
	hold := "A worker unlocks when it releases the lock, or when its lease ends."
	if o.isOfWork {
		hold = "A worker unlocks when its last read or write has reached the data, even after its lease."
	}
	return fmt.Sprintf("Porcupine found no legal order of these %d calls: %s locks at %s, before %s unlocks. %s",
		len(calls), illegal.Worker, timeOf(illegal), plural.List(others, "or"), hold)
}
