package answer

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/text/lists"
)

// This file draws what happened over time: the whole test, and the seconds around one incident.

// The widths of a picture, in pixels. A phone gets a narrow one, so that its labels stay legible.
const (
	narrow   = 370.0
	halfWide = 560.0
	wide     = 1120.0
)

const laneHeight = 18

// The colours of a band. Only an outcome has one.
const (
	amber = 0
	grey  = 5
	red   = 15
)

func ms(n int64) float64 { return float64(n) / 1000 }

// picture draws a course for a screen, and again for a phone.
func picture(k drawing.Course) document.Picture {
	small := k
	small.Width = narrow
	return document.Picture{SVG: `<div class="for-screen">` + k.SVG() + `</div><div class="for-phone">` + small.SVG() + "</div>"}
}

func faultBand(b evidence.Band) drawing.Span {
	return drawing.Span{Name: tally.KindNamed(b.Kind).Noun, Colour: grey, From: b.From.Seconds(), To: b.To.Seconds()}
}

func downtimeBand(s evidence.Downtime) drawing.Span {
	name := "outage"
	if s.Outcome == trial.Stuck {
		name = "stuck"
	}
	return drawing.Span{Name: name, Colour: amber, From: s.From.Seconds(), To: s.To.Seconds()}
}

// course plots the value of the resource beside the accepted writes.
func course(r *tally.Result, row *tally.Row) drawing.Course {
	p := &row.Plot
	if row.FirstPlot != nil {
		p = row.FirstPlot
	}
	data := drawing.Panel{Name: dataName(r), Height: 130, Most: 1, Curves: []drawing.Curve{{Dashed: true}, {}}}
	for i, point := range p.Points {
		t := min(time.Duration(i+1)*p.Step, p.Length).Seconds()
		data.Curves[0].Points = append(data.Curves[0].Points, [2]float64{t, float64(point.Added())})
		data.Curves[1].Points = append(data.Curves[1].Points, [2]float64{t, float64(point.Value())})
		data.Most = max(data.Most, float64(point.Added()), float64(point.Value()))
	}
	for _, w := range p.Wrong {
		data.Rings = append(data.Rings, [2]float64{ms(w[0]), float64(w[1])})
	}
	k := drawing.Course{Width: wide, To: p.Length.Seconds(), Panels: []drawing.Panel{data}}
	k.Bands = slices.Concat(lists.Map(p.Bands, faultBand), lists.Map(p.Downtimes, downtimeBand))
	return k
}

// plot shows the whole test of a lock with its first guard, which is usually none.
func (t table) plot(l *tally.Lock, width float64) document.Figure {
	row := l.Rows[0]
	k := course(t.r, row)
	k.Width = width
	figure := document.Figure{Pictures: []document.Picture{picture(k)}}
	figure.Caption = fmt.Sprintf("%s: %d of %d writes were wrong.", nameOf(row), row.WrongWrites, row.Added)
	if t.r.Settings.FastForward {
		figure.Caption += " The workers are idle between two faults."
	}
	if row.FirstPlot != nil {
		figure.Caption += " The plot shows only the first round."
	}
	return figure
}

func (t table) plots() (all []document.Block) {
	for _, l := range t.locks {
		if l.HasRun() {
			all = append(all, t.plot(l, wide))
		}
	}
	return append(aside(plotKey(t.r)), all...)
}

// Figure returns the plots of the first lock as a complete SVG file.
func Figure(r *tally.Result) string {
	var all []drawing.Course
	for _, row := range r.Locks()[0].Rows {
		k := course(r, row)
		k.Title, k.Width = nameOf(row), halfWide
		all = append(all, k)
	}
	return drawing.Sheet(heading(r), plotKey(r), all)
}

func plotKey(r *tally.Result) string {
	return fmt.Sprintf("Solid: the %s. Dashed: the accepted %s. Ring: a wrong write.", dataName(r), writes(r))
}

// timeline draws who had the lock around an incident, and below that the value of the resource.
func timeline(r *tally.Result, x evidence.Exhibit) document.Figure {
	t := x.Timeline
	if len(t.Lanes) == 0 {
		return document.Figure{}
	}
	k := drawing.Course{Width: halfWide, From: ms(t.From), To: ms(t.To), Panels: append(lanes(x), values(r, t))}
	for _, b := range append(slices.Clip(t.Bands), *cmp.Or(t.Fault, new(evidence.Band))) {
		if b.Kind != "" && b.To.Milliseconds() >= t.From {
			k.Bands = append(k.Bands, faultBand(b))
		}
	}
	if s := t.Downtime; s.To > s.From {
		k.Bands = append(k.Bands, downtimeBand(s))
	}
	k.Bands = append(k.Bands, overlaps(t)...)
	key := "A bar is a hold of the lock."
	if at, isFound := worstWrite(t); isFound {
		k.Bands = append(k.Bands, drawing.Span{Name: "wrong write", Colour: red, From: ms(at), To: ms(at)})
	}
	if t.Refused != nil {
		key += " A cross is a refused read or write."
	}
	return document.Figure{Pictures: []document.Picture{picture(k)}, Caption: key}
}

// worstWrite returns the time of the wrong write that lowered the value most, since the fault.
func worstWrite(t evidence.Timeline) (at int64, isFound bool) {
	wrong := slices.DeleteFunc(slices.Clone(t.Wrong), func(at int64) bool { return t.Fault != nil && at < t.Fault.From.Milliseconds() })
	if len(wrong) == 0 {
		return 0, false
	}
	drops := map[int64]int64{}
	for i := 1; i < len(t.Values); i++ {
		at := t.Values[i][0]
		drops[at] = max(drops[at], t.Values[i-1][1]-t.Values[i][1])
	}
	return slices.MaxFunc(wrong, func(a, b int64) int { return cmp.Compare(drops[a], drops[b]) }), true
}

// lanes has one for each worker that the story or Porcupine names, and one for all others.
func lanes(x evidence.Exhibit) (all []drawing.Panel) {
	named := slices.Clone(x.Timeline.Named)
	for _, h := range cmp.Or(x.Clash, new(checker.Clash)).Holds {
		named = append(named, h.Worker)
	}
	others := drawing.Panel{Name: "others", Height: laneHeight}
	for _, lane := range x.Timeline.Lanes {
		p := drawing.Panel{Name: lane.Worker, Height: others.Height}
		for _, hold := range slices.Concat(lane.Alone, lane.Shared) {
			p.Bars = append(p.Bars, drawing.Span{From: ms(hold[0]), To: ms(hold[1])})
		}
		for _, both := range overlapsOf(lane, x.Timeline.Lanes) {
			both.Colour = 1
			p.Bars = append(p.Bars, both)
		}
		if lane.LeaseEnd > 0 && lane.LeaseEnd <= x.Timeline.To {
			p.Stops = []drawing.Span{{Name: "lease of " + lane.Worker + " ends", From: ms(lane.LeaseEnd)}}
		}
		if slices.Contains(named, lane.Worker) || lane.LeaseEnd > 0 {
			all = append(all, p)
		} else {
			others.Bars = append(others.Bars, p.Bars...)
		}
	}
	if all == nil {
		others.Name = "workers"
	}
	if others.Bars == nil {
		return all
	}
	return append(all, others)
}

// overlapsOf returns the times in which a worker had the lock beside one of some others.
func overlapsOf(lane evidence.Lane, others []evidence.Lane) (all []drawing.Span) {
	for _, other := range others {
		for _, a := range lane.Shared {
			for _, b := range other.Shared {
				if from, to := max(a[0], b[0]), min(a[1], b[1]); from <= to && other.Worker != lane.Worker {
					all = append(all, drawing.Span{Name: "two holders", Colour: red, From: ms(from), To: ms(to)})
				}
			}
		}
	}
	return all
}

// overlaps joins those that follow each other closely. The lanes have the exact times.
func overlaps(t evidence.Timeline) (all []drawing.Span) {
	each := lists.FlatMap(t.Lanes, func(lane evidence.Lane) []drawing.Span { return overlapsOf(lane, t.Lanes) })
	slices.SortFunc(each, func(a, b drawing.Span) int { return cmp.Compare(a.From, b.From) })
	for _, s := range each {
		if last := len(all) - 1; last >= 0 && s.From-all[last].To < ms(t.To-t.From)/15 {
			all[last].To = max(all[last].To, s.To)
		} else {
			all = append(all, s)
		}
	}
	return all
}

func values(r *tally.Result, t evidence.Timeline) drawing.Panel {
	data := drawing.Panel{Name: dataName(r), Height: 56, Curves: make([]drawing.Curve, 1)}
	points := &data.Curves[0].Points
	for i, v := range t.Values {
		point := [2]float64{ms(v[0]), float64(v[1])}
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
	for _, at := range t.Refused {
		data.Crosses = append(data.Crosses, [2]float64{ms(at), data.Least})
	}
	return data
}
