package drawing

import (
	"fmt"
	"strconv"
	"strings"

	"lockchaos/checker/timeline"
)

// node draws the keys that the node holds, each in the colour of its host. The height shows the
// remaining TTL.
func (p *picture) node(l *lane) {
	high, base := l.h-8, l.y+l.h-2
	for _, k := range p.t.Keys {
		if k.Node != l.name {
			continue
		}
		x, w, ok := p.box(k.Interval)
		if !ok {
			continue
		}
		var d strings.Builder
		fmt.Fprintf(&d, "M%s %s", px(x), px(base))
		for i, full := range k.Full {
			end := k.To
			if i+1 < len(k.Full) {
				end = k.Full[i+1]
			}
			for _, at := range p.s.bends(p.clip(full), p.clip(end)) {
				left := 1 - float64(at-full)/float64(max(p.t.TTL, 1))
				if k.Endless {
					left = 1
				}
				fmt.Fprintf(&d, "L%s %s", px(p.s.at(at)), px(base-high*min(max(left, 0), 1)))
			}
		}
		fmt.Fprintf(&d, "L%s %sZ", px(x+w), px(base))
		c := p.colour[k.Host]
		p.titled(fmt.Sprintf("%s holds the key of %s from %s to %s; %s", k.Node, k.Host, Time(k.From), Time(k.To), ended(k)), "path", "d", d.String(), "class", "left "+c)
		if textWidth(k.Host) < w-8 {
			p.text(x+4, base-4, "host "+c, k.Host)
		}
		if k.Ended == timeline.KeyUnknown {
			p.text(x+w+3, base-4, "host "+c, "?")
		}
	}
}

// master draws a bar below the lane while the node is the master.
func (p *picture) master(l *lane) {
	for _, m := range p.t.Masters {
		if m.Node == l.name {
			words := m.Node + " is the master"
			p.bars([]timeline.Interval{m.Interval}, l.y+l.h+2, masterTall, "master", words, words, "on")
		}
	}
}

// clock draws the error of the node's clock.
func (p *picture) clock(l *lane) {
	last := gutter
	for _, c := range p.t.Clocks {
		x, w, ok := p.box(c.Interval)
		if c.Node != l.name || !ok {
			continue
		}
		words := clockWords(c)
		p.titled(fmt.Sprintf("the clock of %s from %s: %s", c.Node, Time(c.From), words), "rect", "x", x, "y", l.y-2, "width", w, "height", 3.0, "class", "clock")
		words = "clock " + words
		if x = max(min(x+3, width-margin-textWidth(words)), gutter); x >= last { // do not cover the previous label
			p.text(x, l.y+12, "halo clockname", words)
			last = x + textWidth(words)
		}
	}
}

// clockWords returns the label of a wrong clock, for example "+500 ms ×1.1".
func clockWords(c timeline.Clock) string {
	s := ""
	if c.Offset != 0 || c.Rate == 0 {
		s = Time(c.Offset)
		if c.Offset > 0 {
			s = "+" + s
		}
	}
	if c.Rate != 0 {
		s = strings.TrimSpace(s + " ×" + strconv.FormatFloat(c.Rate, 'g', 4, 64))
	}
	return s
}

func ended(k timeline.Key) string {
	switch k.Ended {
	case timeline.KeyTaken:
		return "the lock was taken again before the lease was over"
	case timeline.KeyUnknown:
		return "a fault happened, and the node was not observed after it"
	case "":
		return "held until the end of the run"
	}
	return k.Ended
}
