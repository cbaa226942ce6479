package drawing

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/excerpt"
)

// Course is a stack of panels over one axis of time, with bands behind them. The names of the bands
// stand above the panels, so that they cover nothing. Its times are seconds.
type Course struct {
	Title    string
	Width    float64
	From, To float64
	Bands    []Span // Colour is a number from 0 to 15
	Panels   []Panel
}

// Panel is one part of a course.
type Panel struct {
	Name        string
	Height      float64
	Least, Most float64
	// Curves have one colour.
	Curves []Curve
	// Rings mark harm. Each is a time and a value.
	Rings [][2]float64
}

// Span is a named period.
type Span struct {
	Name     string
	Colour   int
	From, To float64
}

// MoreColoursCSS has the colours 9 to 15 of a Span.
const MoreColoursCSS = `.pic .k9{fill:#0072b2}.pic .k10{fill:#a6761d}.pic .k11{fill:#e7298a}.pic .k12{fill:#66a61e}` +
	`.pic .k13{fill:#1b9e9e}.pic .k14{fill:#7b3294}.pic .k15{fill:#b2182b}`

// CourseCSS has the classes that a course needs besides those of CSS.
const CourseCSS = `.pic .k0{fill:#e69f00}.pic .k1{fill:#56b4e9}.pic .k2{fill:#d55e00}.pic .k3{fill:#cc79a7}.pic .k4{fill:#009e73}` +
	`.pic .k5{fill:#777}.pic .k6{fill:#8c6d31}.pic .k7{fill:#c9c400}.pic .k8{fill:#5b4bdb}.pic .faint{opacity:.09}` +
	`.pic .line{stroke:var(--ink);stroke-width:1.5;fill:none;stroke-linejoin:round}.pic .dashed{stroke:var(--mute);stroke-dasharray:4 3}`

// The dimensions of a course, in pixels.
const (
	courseLeft  = 58.0
	courseRight = 16.0
	titleTall   = 24.0
	labelTall   = 19.0
	stripTall   = 3.0
	panelGap    = 22.0
	timesTall   = 22.0
)

// SVG returns the course as an element of a page.
func (k Course) SVG() string {
	c := &canvas{}
	c.begin(k.Width, k.height(), k.Title)
	k.draw(c)
	return c.String() + "</svg>\n"
}

// Sheet returns a complete SVG file, with courses side by side, and a line of explanation.
func Sheet(title, key string, courses []Course) string {
	inner := &canvas{}
	wide, tall := 0.0, 0.0
	for _, k := range courses {
		fmt.Fprintf(inner, "<g transform=\"translate(%s 0)\">\n", px(wide))
		k.draw(inner)
		inner.WriteString("</g>\n")
		wide, tall = wide+k.Width, max(tall, k.height())
	}
	fmt.Fprintf(inner, "<text x=\"%s\" y=\"%s\">%s</text>\n", px(courseLeft), px(tall+12), safe(key, 200))
	tall += 40
	c := &canvas{}
	c.begin(wide, tall, title)
	fmt.Fprintf(c, "<style>%s%s</style>\n", CSS, CourseCSS+MoreColoursCSS)
	c.tag("rect", "width", wide, "height", tall, "class", "gap")
	return c.String() + inner.String() + "</svg>\n"
}

func (c *canvas) begin(wide, tall float64, label string) {
	c.open("svg", "xmlns", "http://www.w3.org/2000/svg", "class", "pic", "role", "img", "aria-label", clean.Line(label, 200),
		"viewBox", fmt.Sprintf("0 0 %s %s", px(wide), px(tall)))
	c.WriteString(">\n")
}

// label is the name of some bands that follow each other closely. It reaches from left to right.
type label struct {
	name        string
	row         int
	left, right float64
	bands       []Span
}

// labels gives each label the lowest row that has room for it.
func (k Course) labels() (all []*label, rows int) {
	const apart = 6
	var wanted []*label
	for _, b := range k.Bands {
		wanted = append(wanted, &label{name: k.shortened(b.Name), left: k.x(b.From), right: k.x(b.To), bands: []Span{b}})
	}
	slices.SortStableFunc(wanted, func(a, b *label) int { return cmp.Compare(a.left, b.left) })
	var last []*label // of each row
	for _, l := range wanted {
		l.left = max(0, min(l.left, k.Width-textWidth(l.name)-apart))
		if i := slices.IndexFunc(last, func(o *label) bool { return o.name == l.name && l.left < o.right+apart }); i >= 0 {
			last[i].bands = append(last[i].bands, l.bands...)
			last[i].right = max(last[i].right, l.right)
			continue
		}
		l.right = max(l.right, l.left+textWidth(l.name))
		l.row = slices.IndexFunc(last, func(o *label) bool { return o.right+apart <= l.left })
		if l.row < 0 {
			l.row = len(last)
			last = append(last, nil)
		}
		last[l.row] = l
		all = append(all, l)
	}
	return all, len(last)
}

// shortened cuts a name to the width of the course. A note on its full length would not fit.
func (k Course) shortened(name string) string {
	return excerpt.Cut(name, min(maxLetters, int(k.Width/textWidth("x"))-1))
}

// top returns the room above the panels.
func (k Course) top() float64 {
	_, rows := k.labels()
	if k.Title == "" {
		return labelTall * float64(rows)
	}
	return titleTall + labelTall*float64(rows)
}

func (k Course) height() float64 {
	tall := k.top() + timesTall
	for _, p := range k.Panels {
		tall += panelGap + p.Height
	}
	return tall
}

func (k Course) x(t float64) float64 {
	return courseLeft + (k.Width-courseLeft-courseRight)*share(t, k.From, k.To)
}

// share returns how far a value lies from least to most, from 0 to 1.
func share(v, least, most float64) float64 {
	if most <= least {
		return 0
	}
	return min(max((v-least)/(most-least), 0), 1)
}

func (k Course) draw(c *canvas) {
	top, bottom := k.top(), k.height()-timesTall
	c.text(courseLeft, 16, "name", k.Title)
	k.drawBands(c, top, bottom)
	unit, name := 1.0, "s"
	if k.To > (10 * time.Minute).Seconds() {
		unit, name = 60, "min"
	}
	for _, t := range roundValues(k.From/unit, k.To/unit, min(8, int(k.Width/70)), 0.01) {
		c.tag("path", "d", fmt.Sprintf("M%s %sv4", px(k.x(t*unit)), px(bottom)), "class", "ask")
		c.text(k.x(t*unit), bottom+17, "mute mid", number(t, 2)+" "+name)
	}
	for _, p := range k.Panels {
		top += panelGap
		k.drawPanel(c, p, top)
		top += p.Height
	}
}

// drawBands lets each band reach up to the row of its name.
func (k Course) drawBands(c *canvas, top, bottom float64) {
	labels, _ := k.labels()
	below := func(l *label) float64 { return top - labelTall*float64(l.row) - stripTall }
	for _, l := range labels {
		for _, b := range l.bands {
			x, wide, colour := k.x(b.From), max(k.x(b.To)-k.x(b.From), 2.5), fmt.Sprint("k", b.Colour)
			c.tag("rect", "x", x, "y", below(l), "width", wide, "height", stripTall, "class", colour)
			c.tag("rect", "x", x, "y", below(l), "width", wide, "height", top-below(l), "class", colour+" faint")
			c.titled(b.Name, "rect", "x", x, "y", top, "width", wide, "height", bottom-top, "class", colour+" shade")
		}
	}
	for _, l := range labels {
		c.text(l.left, below(l)-3, "band-name", l.name)
	}
}

// roundValues returns at most n round values of a range, none closer than finest.
func roundValues(least, most float64, n int, finest float64) (all []float64) {
	step := finest * float64(roundUp((most-least)/float64(n)/finest))
	for i := math.Ceil(least / step); i*step <= most && len(all) <= n; i++ {
		all = append(all, i*step)
	}
	return all
}

func (k Course) drawPanel(c *canvas, p Panel, top float64) {
	y := func(v float64) float64 {
		return top + p.Height*(1-share(v, p.Least, p.Most))
	}
	rule := func(at float64) {
		c.tag("path", "d", fmt.Sprintf("M%s %sH%s", px(courseLeft), px(at), px(k.x(k.To))), "class", "rule")
	}
	rule(top + p.Height)
	for _, v := range roundValues(p.Least, p.Most, max(2, int(p.Height/30)), 1) {
		rule(y(v))
		c.text(courseLeft-5, y(v)+3.5, "mute end", number(v, 0))
	}
	c.text(2, top-9, "halo", p.Name)
	for _, curve := range p.Curves {
		k.drawCurve(c, curve, y)
	}
	for _, m := range p.Rings {
		c.tag("circle", "cx", k.x(m[0]), "cy", y(m[1]), "r", 4.0, "class", "harm")
	}
}

func (k Course) drawCurve(c *canvas, curve Curve, y func(float64) float64) {
	var d strings.Builder
	points, move := curve.Points, "M"
	for i, p := range points {
		isFlat := i > 0 && i+1 < len(points) && !slices.ContainsFunc(points[i-1:i+2], func(q [2]float64) bool { return q[1] != p[1] })
		if !isFlat {
			d.WriteString(move + px(k.x(p[0])) + " " + px(y(p[1])))
			move = "L"
		}
	}
	class := "line"
	if curve.Dashed {
		class += " dashed"
	}
	c.tag("path", "d", d.String(), "class", class)
}
