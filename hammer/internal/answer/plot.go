package answer

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lockchaos/hammer/internal/plan"
	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/document"
	"lockchaos/report/drawing"
)

// The widths of a plot and of a timeline, in pixels. A phone shows both whole.
const (
	plotWide = 400.0
	lineWide = 470.0
)

// scales are the ends of the axes, which all plots of a page share.
type scales struct{ seconds, count, rate, leastWait, mostWait float64 }

func scalesOf(plots []*tally.Plot) scales {
	s := scales{count: 1, rate: 1, leastWait: 0.001, mostWait: 1}
	for _, p := range plots {
		s.seconds = max(s.seconds, p.Length.Seconds())
		for _, point := range p.Points {
			s.count = max(s.count, float64(point.Added()))
		}
		for _, point := range rates(p) {
			s.rate = max(s.rate, point[1])
		}
		for _, q := range p.Waits.Quantiles {
			if q[0] > 0 {
				s.leastWait, s.mostWait = min(s.leastWait, seconds(q[0], time.Microsecond)), max(s.mostWait, seconds(q[1], time.Microsecond))
			}
		}
	}
	return s
}

func seconds(n int64, unit time.Duration) float64 { return float64(n) * unit.Seconds() }

// rates returns the accepted writes a second as steps, each of at least a second.
func rates(p *tally.Plot) (steps [][2]float64) {
	if p.Step <= 0 {
		return nil
	}
	each := max(int((time.Second+p.Step-1)/p.Step), len(p.Points)/120)
	var before int64
	for i := each; i <= len(p.Points); i += each {
		added := p.Points[i-1].Added()
		rate := float64(added-before) / seconds(int64(each), p.Step)
		steps = append(steps, [2]float64{seconds(int64(i-each), p.Step), rate}, [2]float64{seconds(int64(i), p.Step), rate})
		before = added
	}
	return steps
}

// quantile returns the median (0) or the 99th percentile (1) of the waits as steps.
func quantile(w tally.Waits, which int) (steps [][2]float64) {
	for i, q := range w.Quantiles {
		wait := seconds(q[which], time.Microsecond)
		if q[which] <= 0 {
			wait = math.NaN()
		}
		steps = append(steps, [2]float64{seconds(int64(i), w.Step), wait}, [2]float64{seconds(int64(i+1), w.Step), wait})
	}
	return steps
}

// course plots the counter, the rate and the time to get the lock.
func course(r *tally.Result, row *tally.Row, p *tally.Plot, most scales) drawing.Course {
	var added, values [][2]float64
	for i, point := range p.Points {
		t := min(seconds(int64(i+1), p.Step), p.Length.Seconds())
		added, values = append(added, [2]float64{t, float64(point.Added())}), append(values, [2]float64{t, float64(point.Value())})
	}
	data := drawing.Panel{Name: dataName(r), Height: 130, Most: most.count, Curves: []drawing.Curve{{Points: added, Dashed: true}, {Points: values}}}
	for _, w := range p.Wrong {
		data.Rings = append(data.Rings, [2]float64{seconds(w[0], time.Millisecond), float64(w[1])})
	}
	for _, w := range p.Refused {
		data.Crosses = append(data.Crosses, [2]float64{seconds(w[0], time.Millisecond), float64(w[1])})
	}
	for _, s := range p.Standstills {
		data.Labels = append(data.Labels, drawing.Label{Text: string(s.Outcome), Time: (s.From + s.To).Seconds() / 2, Value: valueAt(p, s.From)})
	}
	k := drawing.Course{Title: nameOf(row), Width: plotWide, To: most.seconds, Panels: []drawing.Panel{
		data, {Name: writes(r) + " a second", Height: 46, Most: most.rate, Curves: []drawing.Curve{{Points: rates(p)}}},
	}}
	if len(p.Waits.Quantiles) > 0 {
		k.Panels = append(k.Panels, drawing.Panel{
			Name: "time to get the lock: median and p99", Height: 76, IsTime: true, Least: most.leastWait, Most: most.mostWait,
			Curves: []drawing.Curve{{Points: quantile(p.Waits, 1), Dashed: true}, {Points: quantile(p.Waits, 0)}},
		})
	}
	for _, b := range p.Bands {
		k.Bands = append(k.Bands, spanOf(b))
	}
	return k
}

func valueAt(p *tally.Plot, t time.Duration) float64 {
	if p.Step <= 0 || len(p.Points) == 0 {
		return 0
	}
	return float64(p.Points[max(0, min(int(t/p.Step), len(p.Points)-1))].Added())
}

// spanOf gives each kind of fault its colour.
func spanOf(b tally.Band) drawing.Span {
	colour := max(0, slices.Index(plan.Kinds(), plan.Find(b.Kind)))
	return drawing.Span{Name: tally.KindNamed(b.Kind).Noun, Colour: colour, From: b.From.Seconds(), To: b.To.Seconds()}
}

func legend(r *tally.Result) (all []drawing.Span) {
	for _, k := range r.Kinds() {
		all = append(all, spanOf(tally.Band{Kind: k.Name}))
	}
	return all
}

func wholePlot(row *tally.Row) *tally.Plot { return &row.Plot }
func firstPlot(row *tally.Row) *tally.Plot { return row.FirstPlot }

// courses plots some rows, to the scales of all rows.
func courses(r *tally.Result, rows []*tally.Row, of func(*tally.Row) *tally.Plot) (all []drawing.Course) {
	var plots []*tally.Plot
	for _, row := range r.Rows {
		if of(row) != nil {
			plots = append(plots, of(row))
		}
	}
	most := scalesOf(plots)
	for _, row := range rows {
		if of(row) != nil {
			all = append(all, course(r, row, of(row), most))
		}
	}
	return all
}

// plots has a figure for each guard, with the locks side by side.
func (t table) plots() (all []document.Block) {
	add := func(of func(*tally.Row) *tally.Plot, caption string) {
		for _, g := range t.guards() {
			figure := document.Figure{Caption: caption}
			for _, k := range courses(t.r, rowsLike(g, t.locks), of) {
				figure.Pictures = append(figure.Pictures, document.Picture{SVG: k.SVG()})
			}
			all = append(all, figure)
		}
	}
	key := plotKey(t.r) + " The time to get the lock runs from a worker's first try to its grant. Its median is solid, and its 99th percentile dashed. All plots have the same scales."
	if t.r.Rounds > 1 {
		key += " Each round starts with new servers, and the plots add the rounds up."
	}
	all = document.Paragraphs(document.Aside, key)
	if bands := legend(t.r); bands != nil {
		all = append(all, document.Figure{Pictures: []document.Picture{{SVG: drawing.Legend(bands, lineWide)}}})
	}
	add(wholePlot, "")
	add(firstPlot, "The whole test has too many faults to draw them. This is its first round.")
	return all
}

// Figure returns the plots of the first lock as a complete SVG file.
func Figure(r *tally.Result) string {
	return drawing.Sheet(heading(r), plotKey(r), courses(r, r.Locks()[0].Rows, wholePlot), legend(r))
}

func plotKey(r *tally.Result) string {
	return fmt.Sprintf("Solid: the %s. Dashed: the accepted %s. Red ring: a wrong write. Green cross: a refused read or write. A label marks a standstill.", dataName(r), writes(r))
}

// timeline draws who had the lock around an incident, and below that the value of the resource.
func timeline(r *tally.Result, x *tally.Exhibit) drawing.Course {
	t := x.Timeline
	at := func(ms int64) float64 { return seconds(ms, time.Millisecond) }
	k := drawing.Course{Width: lineWide, From: at(t.From), To: at(t.To)}
	if t.Fault != nil && t.Fault.To.Milliseconds() >= t.From {
		k.Bands = []drawing.Span{spanOf(*t.Fault)}
		k.Title = k.Bands[0].Name
	}
	for i, b := range x.Bands {
		k.Bands = append(k.Bands, drawing.Span{Name: b.Kind, Colour: i, From: b.From.Seconds(), To: b.To.Seconds()})
	}
	for _, lane := range t.Lanes {
		p := drawing.Panel{Name: lane.Worker, Height: 18}
		for colour, holds := range [][][2]int64{lane.Alone, lane.Shared} {
			for _, hold := range holds {
				p.Bars = append(p.Bars, drawing.Span{Colour: colour, From: at(hold[0]), To: at(hold[1])})
			}
		}
		if lane.LeaseEnd > 0 && lane.LeaseEnd <= t.To {
			p.Stops = []drawing.Span{{Name: "lease ends", From: at(lane.LeaseEnd)}}
		}
		k.Panels = append(k.Panels, p)
	}
	data := drawing.Panel{Name: dataName(r), Height: 80, Curves: make([]drawing.Curve, 1)}
	points := &data.Curves[0].Points
	for i, v := range t.Values {
		point := [2]float64{at(v[0]), float64(v[1])}
		if i == 0 {
			data.Least = point[1]
		} else {
			*points = append(*points, [2]float64{point[0], float64(t.Values[i-1][1])})
		}
		*points = append(*points, point)
		data.Least, data.Most = min(data.Least, point[1]), max(data.Most, point[1])
		if slices.Contains(t.Wrong, v[0]) {
			data.Rings = append(data.Rings, point)
		}
	}
	data.Most = max(data.Most, data.Least+1)
	for _, ms := range t.Refused {
		data.Crosses = append(data.Crosses, [2]float64{at(ms), data.Least})
	}
	k.Panels = append(k.Panels, data)
	return k
}
