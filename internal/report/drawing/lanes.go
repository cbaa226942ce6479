package drawing

import (
	"fmt"
	"slices"

	"lockchaos/checker/chain"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/text/plural"
)

// This file draws the content of each kind of lane.

// bar draws an interval in the height of a lane, with a text if that fits.
func (p *picture) bar(l *lane, s timeline.Interval, class, textClass, words string) {
	if x, w, ok := p.box(s); ok {
		p.tag("rect", "x", x, "y", l.y+2, "width", w, "height", laneTall-4, "class", class)
		p.writeIn(l, x, w, textClass, words)
	}
}

// stripes draws an interval of a lane as upright lines. Unlike a pattern, they need no ID.
func (p *picture) stripes(l *lane, s timeline.Interval, class string) {
	if x, w, ok := p.box(s); ok {
		p.tag("path", "d", fmt.Sprintf("M%s %sh%s", px(x), px(l.y+laneTall/2), px(w)), "class", class)
	}
}

func (p *picture) crowds(l *lane) {
	noun := map[kind]string{workerLane: "hold", serverLane: "key", dataLane: "write"}[l.kind]
	for _, c := range p.t.Crowds {
		if x, w, ok := p.box(c.Interval); ok && c.Lane == l.name {
			p.stripes(l, c.Interval, "crowd "+p.colour(l.name))
			p.writeIn(l, x, w, "halo", plural.Count(c.N, noun))
		}
	}
}

// worker draws the holds of a worker, and its calls that did not get the lock at once.
func (p *picture) worker(l *lane) {
	for _, o := range p.t.LockOps {
		x, w, ok := p.box(o.Interval)
		if !ok || o.Host != l.name {
			continue
		}
		line := fmt.Sprintf("M%s %sh%s", px(x), px(l.y+laneTall/2), px(w))
		if o.Result != history.OK && o.To <= p.t.To {
			line += "m0-3v6"
		}
		p.tag("path", "d", line, "class", "ask")
		p.writeIn(l, x, w, "mute", string(o.Do)+" waits")
	}
	for _, g := range p.t.Grants {
		if g.Host != l.name && (l.name != timeline.Others || p.laneNamed(g.Host) != nil) {
			continue
		}
		colour := p.colour(g.Host)
		if late := withoutLease(g); late.To > late.From {
			p.bar(l, late, "late "+colour, "halo", "no lease")
		}
		for _, s := range g.Promise {
			p.bar(l, s, "belief "+colour, "on", "")
		}
	}
}

// withoutLease returns the time after its lease in which a worker still relied on the lock. It may be empty.
func withoutLease(g timeline.Grant) (late timeline.Interval) {
	switch {
	case len(g.Promise) > 0:
		late.From = g.Promise[len(g.Promise)-1].To
	case len(g.Belief) > 0:
		late.From = g.Belief[0].From
	default:
		return late
	}
	late.To = g.Until
	if n := len(g.Belief); n > 0 {
		late.To = max(late.To, g.Belief[n-1].To)
	}
	return late
}

// server draws each key with its owner, the times as a master, and a wrong clock.
func (p *picture) server(l *lane) {
	for _, k := range p.t.Keys {
		if k.Node == l.name {
			p.bar(l, k.Interval, "owned "+p.colour(k.Host), "host "+p.colour(k.Host), k.Host)
		}
	}
	below := &lane{y: l.y + l.h - 3}
	for _, m := range p.t.Masters {
		if x, w, ok := p.box(m.Interval); ok && m.Node == l.name {
			p.tag("rect", "x", x, "y", l.y+l.h-1, "width", w, "height", masterTall-1, "class", "master")
			if textWidth("master") <= w && p.write(below, x+w/2, "master-name", "master") {
				continue
			}
			p.writeIn(below, x, w, "master-name", "M")
		}
	}
}

// data draws the writes and the refusals, and the reads of the chain. Those of the chain get their values first.
func (p *picture) data(l *lane) {
	isTold := func(e timeline.Effect) bool {
		return slices.ContainsFunc(p.t.Steps, func(s chain.Step) bool { return s.Op == e.Op && s.Op != 0 })
	}
	y := l.y + 8
	l.written = append(l.written, [2]float64{0, gutter - 6}) // the name of the lane
	for _, told := range []bool{true, false} {
		for _, e := range p.t.Effects {
			if isTold(e) != told || !p.t.Shows(timeline.Interval{From: e.To, To: e.To}) {
				continue
			}
			x, colour := p.s.at(e.To), p.colour(e.Host)
			if from := p.s.at(e.From); x-from > 6 {
				p.tag("path", "d", fmt.Sprintf("M%s %sH%s", px(from), px(y), px(x)), "class", "way "+colour)
			}
			switch {
			case !e.OK:
				p.tag("path", "d", fmt.Sprintf("M%s %sl8 8m0-8l-8 8", px(x-4), px(y-4)), "class", "cross")
			case e.Do == history.Write:
				p.tag("circle", "cx", x, "cy", y, "r", 3.5, "class", "stored "+colour)
				if e.Wrong || e.Stale {
					p.tag("circle", "cx", x, "cy", y, "r", 6.0, "class", "harm")
				}
				p.write(l, x, "mute value", fmt.Sprint(e.Value))
			case told || len(p.t.Steps) == 0:
				p.tag("circle", "cx", x, "cy", y, "r", 2.5, "class", "read "+colour)
			}
		}
	}
}
