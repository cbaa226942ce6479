package drawing

import (
	"fmt"
	"slices"

	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/excerpt"
	"lockchaos/internal/text/lists"
)

// This file lays out the picture of a timeline: the numbers of its steps, the rows of its faults, and then a lane for
// each worker, each server and the data.

// The dimensions of a timeline, in pixels.
const (
	gutter     = 52.0 // for the names of lanes
	margin     = 10.0
	numberTall = 20.0
	bandTall   = 16.0
	laneTall   = 16.0
	masterTall = 12.0 // below the lane of a master
	dataTall   = 27.0
	groupGap   = 4.0
	axisTall   = 19.0
)

// mostLanes limits the lanes of workers, and those of servers.
const mostLanes = 12

type kind int

const (
	workerLane kind = iota
	serverLane
	dataLane
)

type lane struct {
	name string
	kind kind
	y, h float64
	// written has the places that the texts in the lane have taken.
	written [][2]float64
}

// picture is a timeline that is being drawn.
type picture struct {
	canvas
	t           *timeline.Timeline
	width       float64
	s           *scale
	bands       []band
	lanes       []*lane
	top, bottom float64 // of the lanes
}

// Timeline draws t in a width.
func Timeline(t *timeline.Timeline, width float64) string { return draw(t, width).String() }

func draw(t *timeline.Timeline, width float64) *picture {
	p := &picture{t: t, width: width, s: newScale(t, gutter, width-gutter-margin)}
	p.layout()
	p.begin(width, p.bottom+axisTall, "timeline of the workers, the servers and the faults")
	for _, l := range p.lanes {
		p.background(l)
	}
	p.drawBands()
	for _, l := range p.lanes {
		p.crowds(l)
		switch l.kind {
		case workerLane:
			p.worker(l)
		case serverLane:
			p.server(l)
		case dataLane:
			p.data(l)
		}
		p.hits(l)
	}
	p.axis()
	p.numbers()
	p.WriteString("</svg>\n")
	return p
}

// layout computes the position of each lane.
func (p *picture) layout() {
	y := 2.0
	if len(p.t.Steps) > 0 {
		y = numberTall
	}
	p.top = p.placeBands(y) + 2
	y = p.top
	add := func(name string, k kind, tall float64) {
		p.lanes = append(p.lanes, &lane{name: name, kind: k, y: y, h: tall})
		y += tall
	}
	workers := p.first(p.t.Hosts)
	for _, name := range workers {
		add(name, workerLane, laneTall)
	}
	if slices.ContainsFunc(p.t.Grants, func(g timeline.Grant) bool { return !slices.Contains(workers, g.Host) }) ||
		slices.ContainsFunc(p.t.Crowds, func(c timeline.Crowd) bool { return c.Lane == timeline.Others }) {
		add(timeline.Others, workerLane, laneTall)
	}
	y += groupGap
	for _, name := range p.first(p.t.Nodes) {
		add(name, serverLane, laneTall)
		if slices.ContainsFunc(p.t.Masters, func(m timeline.Master) bool { return m.Node == name }) {
			y += masterTall
		}
	}
	if len(p.t.Effects) > 0 || slices.ContainsFunc(p.t.Crowds, func(c timeline.Crowd) bool { return c.Lane == history.Resource }) {
		y += groupGap
		add(history.Resource, dataLane, dataTall)
	}
	p.bottom = y
}

// first returns at most mostLanes names. It prefers those of the chain.
func (p *picture) first(names []string) []string {
	told := p.t.Steps.Names()
	spare := mostLanes - lists.Count(names, func(name string) bool { return slices.Contains(told, name) })
	some := lists.Where(names, func(name string) bool {
		if slices.Contains(told, name) {
			return true
		}
		spare--
		return spare >= 0
	})
	return some[:min(len(some), 2*mostLanes)]
}

// laneNamed returns nil if there is none.
func (p *picture) laneNamed(name string) *lane {
	return lists.Find(p.lanes, func(l *lane) bool { return l.name == name })
}

// colour returns the class of a worker. Those without a lane are grey.
func (p *picture) colour(worker string) string {
	if i := slices.Index(p.t.Hosts, worker); i >= 0 {
		return fmt.Sprint("h", i%8)
	}
	return "other"
}

func (p *picture) background(l *lane) {
	p.tag("rect", "x", gutter, "y", l.y+1, "width", p.width-gutter-margin, "height", l.h-2, "class", "lane")
	name, class := excerpt.Cut(l.name, 6), "lane-name"
	switch l.kind {
	case workerLane:
		class += " host " + p.colour(l.name)
	case dataLane:
		name = "data"
	}
	p.text(gutter-5, l.y+12, class, name)
}

// axis draws the time axis and marks its shortened parts.
func (p *picture) axis() {
	labels := &lane{y: p.bottom + 3}
	for _, part := range p.s.parts {
		if part.short {
			for _, x := range []float64{part.x, part.x + part.w} {
				p.tag("path", "d", "M"+px(x)+" "+px(p.top)+"V"+px(p.bottom+5), "class", "zig")
			}
			p.write(labels, part.x+part.w/2, "mute", "⋯ "+duration.Rounded(part.to-part.from)+" ⋯")
		}
	}
	for _, d := range p.s.ticks(60) {
		if x := p.s.at(d); p.write(labels, x, "mute", number(d.Seconds(), 4)+" s") {
			p.tag("path", "d", "M"+px(x)+" "+px(p.bottom)+"v4", "class", "ask")
		}
	}
}

// write centres a text in a lane, unless it would cover an earlier one or leave the picture.
func (p *picture) write(l *lane, x float64, class, words string) bool {
	half := textWidth(words)/2 + 2
	if x+half > p.width || slices.ContainsFunc(l.written, func(taken [2]float64) bool { return x-half < taken[1] && taken[0] < x+half }) {
		return false
	}
	l.written = append(l.written, [2]float64{x - half, x + half})
	p.text(x, l.y+max(12, l.h-3), class+" mid", words)
	return true
}

// writeIn writes a text into a box of a lane, if it fits.
func (p *picture) writeIn(l *lane, x, w float64, class, words string) {
	if words != "" && textWidth(words)+5 <= w {
		p.write(l, x+w/2, class, words)
	}
}

// box returns the position and width of an interval. ok is false if the interval is outside the
// window.
func (p *picture) box(s timeline.Interval) (x, w float64, ok bool) {
	if !p.t.Shows(s) {
		return 0, 0, false
	}
	x = p.s.at(s.From)
	return x, max(p.s.at(s.To)-x, 1.6), true
}
