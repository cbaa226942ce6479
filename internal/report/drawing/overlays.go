package drawing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker/timeline"
	"lockchaos/internal/text/excerpt"
	"lockchaos/internal/text/lists"
	grouped "lockchaos/internal/text/targets"
)

// Drawings across all lanes: the intervals of faults and the numbers of moments.

// placeFaults assigns a row to each fault label, so that labels do not overlap.
func (p *picture) placeFaults() {
	var ends [maxFaults]float64
	p.rows = make([]int, len(p.t.Faults))
	for i, f := range p.t.Faults {
		p.rows[i] = -1
		x, _, ok := p.box(f.Interval)
		if !ok {
			continue
		}
		for row := range ends {
			if ends[row] <= x {
				p.rows[i], ends[row] = row, x+textWidth(faultLabel(f))+12
				break
			}
		}
	}
}

func faultLabel(f timeline.Fault) string {
	label := f.Name + " " + targets(f.Targets)
	if !f.Proved {
		label += " (no proven effect)"
	}
	return excerpt.Cut(label, maxLetters)
}

// targets lists the targets of a fault. It combines links if possible: "w1>n1", "w1>n2" becomes
// "w1 > n1, n2".
func targets(all []string) string {
	var near, far []string
	for _, t := range all {
		a, b, link := strings.Cut(t, ">")
		if !link {
			return strings.Join(all, ", ")
		}
		near, far = lists.AppendNew(near, a), lists.AppendNew(far, b)
	}
	if len(near)*len(far) != len(all) || len(all) == 0 {
		return grouped.Words(all)
	}
	return strings.Join(near, ", ") + " > " + strings.Join(far, ", ")
}

func (p *picture) faultBands() {
	for i, f := range p.t.Faults {
		x, w, ok := p.box(f.Interval)
		if !ok {
			continue
		}
		title := faultLabel(f) + ", " + Time(f.From) + " to " + Time(f.To) + "; " + strings.Join(f.Proof, "; ")
		p.titled(title, "rect", "x", x, "y", p.top, "width", w, "height", p.bottom-p.top, "class", "band")
		for _, edge := range []float64{x, x + w} {
			p.tag("path", "d", fmt.Sprintf("M%s %sV%s", px(edge), px(p.top), px(p.bottom)), "class", "bandedge")
		}
		if p.rows[i] >= 0 {
			label := faultLabel(f)
			x = max(min(x, width-margin-textWidth(label)), gutter)
			p.text(x, p.top-5-faultRow*float64(p.rows[i]), "faultname", label)
		}
	}
}

// effectLabels maps a fault to a label for its effect on the target.
var effectLabels = map[string]string{
	"pause-host": "paused", "pause-node": "paused", "kill-host": "killed", "crash-node": "down",
	"restart-node": "restarted", "power-loss": "power lost",
}

// hatchTargets hatches the lanes of hosts and nodes while a fault affects them.
func (p *picture) hatchTargets() {
	for _, f := range p.t.Faults {
		x, w, ok := p.box(f.Interval)
		if !ok {
			continue
		}
		for _, l := range p.lanes {
			if !slices.Contains(f.Targets, l.name) {
				continue
			}
			words := cmp.Or(effectLabels[f.Name], f.Name)
			p.titled(l.name+" "+words+"; "+strings.Join(f.Proof, "; "), "rect", "x", x, "y", l.y, "width", w, "height", l.h, "fill", "url(#"+p.id+"-hatch)")
			p.textInBox(x, w, l.y+l.h-4, "halo", words)
		}
	}
}

// badge is the number of a moment. at is the position of the moment, and x the position of the
// badge.
type badge struct {
	m     timeline.Moment
	x, at float64
	lane  lane
}

// moments draws the numbers of moments above their lanes. Badges that would overlap are moved
// apart.
func (p *picture) moments() {
	const apart = 21.0
	var badges []*badge
	for _, m := range p.t.Moments {
		if m.T < p.t.From || m.T > p.t.To {
			continue
		}
		i := slices.IndexFunc(p.lanes, func(l lane) bool { return l.name == m.Lane })
		if i < 0 {
			continue
		}
		x := p.s.at(m.T)
		badges = append(badges, &badge{m, x, x, p.lanes[i]})
		p.tag("path", "d", fmt.Sprintf("M%s %sV%s", px(x), px(p.top), px(p.bottom)), "class", "moment")
	}
	for _, inLane := range lists.GroupBy(badges, func(b *badge) string { return b.lane.name }) {
		spread(inLane.Items, apart)
		for _, b := range inLane.Items {
			y := b.lane.y - 11
			p.tag("path", "d", fmt.Sprintf("M%s %sL%s %sV%s", px(b.x), px(y+8), px(b.at), px(b.lane.y), px(b.lane.y+3)), "class", "stem")
			p.titled(fmt.Sprintf("%d: %s, %s", b.m.N, b.m.Words, Time(b.m.T)), "circle", "cx", b.x, "cy", y, "r", 9.0, "class", "badge")
			p.text(b.x, y+4, "badgeno", fmt.Sprint(b.m.N))
		}
	}
}

// spread moves badges apart until none of them overlap. The badges must be sorted by position.
func spread(all []*badge, apart float64) {
	for range len(all) {
		moved := false
		for i := 1; i < len(all); i++ {
			if short := apart - (all[i].x - all[i-1].x); short > 0.01 {
				all[i].x += short / 2
				all[i-1].x -= short / 2
				moved = true
			}
		}
		if !moved {
			break
		}
	}
	for i, b := range all { // move badges that still overlap to the right
		if i > 0 {
			b.x = max(b.x, all[i-1].x+apart)
		}
	}
	for i, b := range all {
		b.x = min(b.x, width-margin/2-apart*float64(len(all)-1-i))
	}
}
