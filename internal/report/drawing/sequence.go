package drawing

import (
	"fmt"
	"slices"

	"lockchaos/internal/report/sequence"
)

// Sequence draws the steps of a schedule as a sequence diagram, with time from top to bottom. The hosts are
// on the left, the nodes in the middle, and their replies on the right.
func Sequence(steps []sequence.Step) string {
	const left, hostGap, commandGap, nodeGap, replyGap, top, row = 40.0, 70.0, 390.0, 34.0, 330.0, 30.0, 27.0
	var hosts, nodes []string
	for _, s := range steps {
		if nodes = append(nodes, s.Nodes...); s.Host != "" {
			hosts = append(hosts, s.Host)
		}
	}
	hosts, nodes = slices.Compact(slices.Sorted(slices.Values(hosts))), slices.Compact(slices.Sorted(slices.Values(nodes)))
	commands := left + hostGap*float64(len(hosts)-1)
	replies := commands + commandGap + nodeGap*float64(len(nodes))
	width, height := replies+replyGap, top+row*float64(len(steps))+10
	x := map[string]float64{}
	var c canvas
	c.open("svg", "class", "pic sequence", "viewBox", "0 0 "+px(width)+" "+px(height), "role", "img", "aria-label", "the commands of the lock, in order")
	c.WriteString(">\n")
	for i, name := range slices.Concat(hosts, nodes) {
		if x[name] = left + hostGap*float64(i); i >= len(hosts) {
			x[name] = commands + commandGap + nodeGap*float64(i-len(hosts))
		}
		c.text(x[name], 18, "name mid", name)
		c.tag("line", "x1", x[name], "x2", x[name], "y1", top-4, "y2", height, "class", "rule")
	}
	for i, s := range steps {
		y := top + row*float64(i)
		fmt.Fprintf(&c, `<g class="h%d">`, max(0, slices.Index(hosts, s.Host))%8)
		switch {
		case s.Host == "":
			band, class := "lane", "mute"
			if s.Deviation {
				band, class = "band", "faultname"
			}
			c.tag("rect", "y", y+4, "width", width, "height", row-6, "class", band)
			fmt.Fprintf(&c, `<text x="%s" y="%s" class="%s">%s</text>`, px(commands+12), px(y+18), class, safe(s.Words, 120))
		case s.Nodes == nil:
			c.tag("circle", "cx", x[s.Host], "cy", y+13, "r", 4, "class", "stored")
			c.text(x[s.Host]+9, y+17, "host halo", s.Words)
		default:
			c.tag("line", "x1", x[s.Host], "x2", x[slices.Max(s.Nodes)], "y1", y+20, "y2", y+20, "class", "edge")
			for _, node := range s.Nodes {
				c.tag("path", "d", "M"+px(x[node])+" "+px(y+20)+"l-9 -4v8z", "class", "belief")
			}
			c.text(commands+12, y+15, "command", s.Words)
			c.text(replies-20, y+21, "command", s.Reply)
		}
		if s.Here {
			c.tag("rect", "x", 2, "y", y+1, "width", width-4, "height", row, "rx", 5, "class", "harm")
			c.text(width-12, y+19, "name end", "here")
		}
		c.WriteString("</g>\n")
	}
	return c.String() + "</svg>"
}
