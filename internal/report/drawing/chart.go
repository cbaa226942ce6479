package drawing

import (
	"fmt"
	"math"
	"strings"
)

// Chart is a chart of curves with logarithmic axes.
type Chart struct {
	Title  string
	X, Y   Axis
	Curves []Curve
	Limit  Curve // a horizontal line at the Y value of its first point
}

// Axis is one axis of a chart.
type Axis struct {
	Name  string
	Ticks []Tick // at least two, in ascending order; the axis ends at the last one
}

// Tick is a value with its label.
type Tick struct {
	At    float64
	Label string
}

// Curve is one line of a chart. Values below the axis are drawn at its lower end.
type Curve struct {
	Name   string
	Colour int // a number from 0 to 7
	Dashed bool
	Points [][2]float64
}

// The dimensions of a chart, in pixels.
const (
	chartWidth  = 860.0
	chartTall   = 460.0
	chartLeft   = 120.0
	chartTop    = 50.0
	chartBottom = 50.0
	legendWidth = 190.0
)

// at maps a value to a position between from and to.
func (a Axis) at(v, from, to float64) float64 {
	low, high := math.Log(a.Ticks[0].At), math.Log(a.Ticks[len(a.Ticks)-1].At)
	return from + (to-from)*min(max((math.Log(v)-low)/(high-low), 0), 1)
}

// SVG returns the chart as a complete SVG file, with the style sheet.
func (g Chart) SVG() string {
	c := &canvas{}
	c.open("svg", "xmlns", "http://www.w3.org/2000/svg", "class", "pic", "role", "img", "aria-label", g.Title,
		"viewBox", fmt.Sprintf("0 0 %s %s", px(chartWidth), px(chartTall)), "width", chartWidth, "height", chartTall)
	fmt.Fprintf(c, "><style>%s</style>\n", CSS)
	right, bottom := chartWidth-legendWidth, chartTall-chartBottom
	x := func(v float64) float64 { return g.X.at(v, chartLeft, right) }
	y := func(v float64) float64 { return g.Y.at(v, bottom, chartTop) }
	c.tag("rect", "x", 0.0, "y", 0.0, "width", chartWidth, "height", chartTall, "class", "gap")
	c.tag("rect", "x", chartLeft, "y", chartTop, "width", right-chartLeft, "height", bottom-chartTop, "class", "lane")
	c.text(chartLeft, 20, "name", g.Title)
	c.text(chartLeft, 40, "mute", g.Y.Name)
	c.text((chartLeft+right)/2, chartTall-10, "mute mid", g.X.Name)
	for _, t := range g.X.Ticks {
		c.tag("path", "d", fmt.Sprintf("M%s %sV%s", px(x(t.At)), px(chartTop), px(bottom)), "class", "rule")
		c.text(x(t.At), bottom+16, "mute mid", t.Label)
	}
	for _, t := range g.Y.Ticks {
		c.tag("path", "d", fmt.Sprintf("M%s %sH%s", px(chartLeft), px(y(t.At)), px(right)), "class", "rule")
		c.text(chartLeft-8, y(t.At)+4, "mute end", t.Label)
	}
	if len(g.Limit.Points) > 0 {
		at := y(g.Limit.Points[0][1])
		c.tag("path", "d", fmt.Sprintf("M%s %sH%s", px(chartLeft), px(at), px(right)), "class", "bandedge")
		c.text(chartLeft+6, at-5, "faultname", g.Limit.Name)
	}
	for i, curve := range g.Curves {
		var d strings.Builder
		for n, p := range curve.Points {
			fmt.Fprintf(&d, "%c%s %s", "ML"[min(n, 1)], px(x(p[0])), px(y(p[1])))
		}
		class, dashes := fmt.Sprintf("curve h%d", curve.Colour), ""
		if curve.Dashed {
			dashes = "6 4"
		}
		c.tag("path", "d", d.String(), "class", class, "stroke-dasharray", dashes)
		line := chartTop + 10 + 20*float64(i)
		c.tag("path", "d", fmt.Sprintf("M%s %sh24", px(right+12), px(line)), "class", class, "stroke-dasharray", dashes)
		c.text(right+42, line+4, "", curve.Name)
	}
	c.WriteString("</svg>\n")
	return c.String()
}
