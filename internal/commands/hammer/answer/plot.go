package answer

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/text/lists"
)

// This file draws the course of the whole test.

// The widths of a plot, in pixels.
const (
	halfWide = 560.0
	wide     = 1120.0
)

// The colours of a band. Only an outcome has one.
const (
	amber = 0
	grey  = 5
)

func ms(n int64) float64 { return float64(n) / 1000 }

// picture draws a course for a screen, and again for a phone.
func picture(k drawing.Course) document.Picture {
	small := k
	small.Width = drawing.Phone
	return drawing.ForEachWidth(k.SVG(), small.SVG())
}

func faultBand(b evidence.Band) drawing.Span {
	return drawing.Span{Name: tally.KindNamed(b.Kind).Noun, Colour: grey, From: b.From.Seconds(), To: b.To.Seconds()}
}

func downtimeBand(s evidence.Downtime) drawing.Span {
	name := "late jobs"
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
