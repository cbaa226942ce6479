package stepping

import "slices"

// arrive is the point at which a late request can reach its node: after each finished act. It reports
// whether one did.
func (p *play) arrive() bool {
	for _, l := range p.lates {
		canArrive := l.writes && l.offered != p.changes && !p.crowd.open
		if !canArrive || !slices.ContainsFunc(p.conns, func(c *connection) bool { return c.late == l }) {
			continue
		}
		l.offered = p.changes
		d := p.arrival(l)
		if p.route.ended() {
			p.route.next = append(p.route.next, d)
		}
		if !p.route.arrivesNext(l) {
			continue
		}
		if _, reached := p.route.reach(d.Point); reached {
			p.take(d)
			p.land(l, true)
			return true
		}
	}
	return false
}

func (p *play) arrival(l *lateness) Deviation {
	return Deviation{Point: Point{Host: l.host, At: "late", Nth: p.changes, State: p.route.state}, Kind: Arrival, Of: l.index}
}

// arriveAtLast takes a planned arrival whose point can no longer come, because fewer acts have ended than
// in the run that offered it. It reports whether it did.
func (p *play) arriveAtLast(l *lateness) bool {
	pending := func(gone bool) bool {
		return slices.ContainsFunc(p.conns, func(c *connection) bool { return c.late == l && c.gone == gone })
	}
	abandoned := pending(true)
	due := abandoned && p.over() || !abandoned && pending(false)
	if !p.route.AnyOrder || !p.route.arrivesNext(l) || !due {
		return false
	}
	d := p.arrival(l)
	p.route.reorder(d.Point)
	p.take(d)
	return true
}
