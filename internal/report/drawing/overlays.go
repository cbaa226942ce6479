package drawing

import (
	"cmp"
	"fmt"
	"slices"

	"lockchaos/checker/chain"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/excerpt"
	"lockchaos/internal/text/lists"
)

// This file draws what reaches across the lanes: the faults, what they led to, and the numbers of the steps.

// band is a fault, an overlap or an outage in a row above the lanes.
type band struct {
	timeline.Interval
	label, class string
	// y is the top of its row, and labelX the left end of its label.
	y, labelX float64
}

// mostFaults limits the faults of a picture, but those of the chain are always drawn.
const mostFaults = 5

// DrawnFaults returns the faults of a picture, and how many further ones its window has.
func DrawnFaults(t *timeline.Timeline) (drawn []timeline.Fault, omitted int) {
	all := lists.Where(t.Faults, func(f timeline.Fault) bool {
		isIdle := !f.Proved && len(t.Steps) > 0 && !t.Steps.Has(f.ID)
		return t.Shows(f.Interval) && f.Name != history.Deadline && !isIdle
	})
	spare := mostFaults - lists.Count(all, func(f timeline.Fault) bool { return t.Steps.Has(f.ID) })
	for _, f := range all {
		if t.Steps.Has(f.ID) {
			drawn = append(drawn, f)
		} else if spare--; spare >= 0 {
			drawn = append(drawn, f)
		}
	}
	return drawn, len(all) - len(drawn)
}

// faultClass makes a fault pale that is no part of the chain.
func (p *picture) faultClass(f timeline.Fault) string {
	if p.t.Steps.Has(f.ID) || len(p.t.Steps.Only(chain.Noted)) == len(p.t.Steps) {
		return "fault"
	}
	return "fault aside"
}

func (p *picture) wantedBands() (all []band) {
	faults, _ := DrawnFaults(p.t)
	for _, f := range faults {
		label := f.Label()
		if !f.Proved {
			label += " (not proved)"
		}
		all = append(all, band{Interval: f.Interval, label: label, class: p.faultClass(f)})
	}
	for i, s := range p.t.Overlaps {
		all = append(all, band{Interval: s, class: "overlap"})
		if i == 0 {
			all[len(all)-1].label = "two holders"
		}
	}
	for _, s := range p.t.Steps.Only(chain.OutageTo) {
		label := "outage: " + duration.Seconds(s.Length) + " on average"
		all = append(all, band{Interval: timeline.Interval{From: s.At - s.Span, To: s.At}, label: label, class: "outage"})
	}
	return lists.Where(all, func(b band) bool { return p.t.Shows(b.Interval) })
}

// placeBands gives each band the first row with room for it and its label, which stands in it or beside it. It returns
// the bottom of the rows.
func (p *picture) placeBands(top float64) (bottom float64) {
	var rows [][][2]float64
	for _, b := range p.wantedBands() {
		x, w, _ := p.box(b.Interval)
		b.label = excerpt.Cut(b.label, int((p.width-2*margin)/textWidth("x")))
		wide := textWidth(b.label) + 8
		switch {
		case wide <= w || b.label == "":
			b.labelX = x + 3
		case x+w+wide <= p.width:
			b.labelX = x + w + 3
		case x >= wide:
			b.labelX = x - wide + 3
		default:
			b.labelX = max(0, min(x+3, p.width-wide))
		}
		taken := [2]float64{min(x, b.labelX), max(x+w, b.labelX+wide-3)}
		row := slices.IndexFunc(rows, func(others [][2]float64) bool {
			return !slices.ContainsFunc(others, func(o [2]float64) bool { return taken[0] < o[1]+3 && o[0] < taken[1]+3 })
		})
		if row < 0 {
			row, rows = len(rows), append(rows, nil)
		}
		rows[row], b.y = append(rows[row], taken), top+bandTall*float64(row)
		p.bands = append(p.bands, b)
	}
	return top + bandTall*float64(len(rows))
}

func (p *picture) drawBands() {
	for _, b := range p.bands {
		x, w, _ := p.box(b.Interval)
		p.titled(fmt.Sprintf("%s, %s to %s", cmp.Or(b.label, b.class), Time(b.From), Time(b.To)),
			"rect", "x", x, "y", b.y+1, "width", w, "height", bandTall-2, "class", "span "+b.class)
		if b.class == "overlap" || b.class == "outage" {
			p.tag("rect", "x", x, "y", p.top, "width", w, "height", p.bottom-p.top, "class", "shade "+b.class)
		}
		if b.label != "" {
			p.text(b.labelX, b.y+12, "band-name", b.label)
		}
	}
}

// hits marks each fault on a lane that it hit. A fault that leaves the lane at work, such as a wrong clock, gets a line.
func (p *picture) hits(l *lane) {
	faults, _ := DrawnFaults(p.t)
	for _, f := range faults {
		x, w, _ := p.box(f.Interval)
		switch {
		case !slices.Contains(f.Hit, l.name):
		case f.Does(history.ShiftsClock, history.ShiftsHostClock, history.AddsLatency):
			p.tag("rect", "x", x, "y", l.y, "width", w, "height", 2.0, "class", "clock "+p.faultClass(f))
		default:
			p.tag("rect", "x", x, "y", l.y+0.5, "width", w, "height", l.h-1, "class", "hit "+p.faultClass(f))
		}
	}
	for _, c := range p.t.Clocks {
		if x, w, ok := p.box(c.Interval); ok && c.Node == l.name {
			p.titled(fmt.Sprintf("the clock of %s is off by %s from %s on", c.Node, Time(c.Offset), Time(c.From)), "rect", "x", x, "y", l.y, "width", w, "height", 1.0, "class", "clock fault")
		}
	}
}

// badge is the number of a step. at is the position of the step, and x the position of the badge.
type badge struct {
	chain.Moment
	x, at float64
}

// numbers draws the numbers in one row, each with a line down to its lane.
func (p *picture) numbers() {
	const apart, radius = 17.0, 8.0
	var badges []*badge
	for _, m := range p.t.Steps.Moments() {
		badges = append(badges, &badge{m, p.s.at(m.At), p.s.at(m.At)})
	}
	spread(badges, apart, p.width-radius-1)
	for _, b := range badges {
		end := p.top
		if l := p.laneNamed(b.Lane); l != nil {
			end = l.y + 1
			p.tag("path", "d", fmt.Sprintf("M%s %sl-3-4h6z", px(b.at), px(end+2)), "class", "badge")
		}
		p.tag("path", "d", fmt.Sprintf("M%s %sL%s %sV%s", px(b.x), px(2*radius), px(b.at), px(numberTall+1), px(end)), "class", "moment")
		p.tag("circle", "cx", b.x, "cy", radius+0.5, "r", radius, "class", "badge")
		p.text(b.x, radius+4.3, "badgeno", fmt.Sprint(b.N))
	}
}

// spread moves badges apart until none of them overlap, and none lies beyond right. The badges must be sorted by position.
func spread(all []*badge, apart, right float64) {
	for range 4 * len(all) {
		for i := 1; i < len(all); i++ {
			if short := apart - (all[i].x - all[i-1].x); short > 0 {
				all[i].x += short / 2
				all[i-1].x -= short / 2
			}
		}
	}
	left := apart / 2
	for _, b := range all {
		b.x = max(b.x, left)
		left = b.x + apart
	}
	for _, b := range slices.Backward(all) {
		b.x = min(b.x, right)
		right = b.x - apart
	}
}
