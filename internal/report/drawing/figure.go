package drawing

import (
	"fmt"
	"strings"

	"lockchaos/checker/timeline"
	"lockchaos/internal/text/clean"
)

// The dimensions of a figure, in pixels.
const (
	figureWidth = 860.0
	figureTop   = 52.0
	figureLine  = 20.0
)

// Figure returns a complete SVG file: the timeline t with a title, and its steps in words.
func Figure(t *timeline.Timeline, title string) string {
	p, moments := draw(t, figureWidth), t.Steps.Moments()
	tall := figureTop + p.bottom + axisTall + margin
	c := &canvas{}
	h := tall + figureLine*float64(len(moments)) + margin
	c.open("svg", "xmlns", "http://www.w3.org/2000/svg", "class", "pic", "role", "img", "aria-label", clean.Line(title, 200),
		"viewBox", fmt.Sprintf("0 0 %s %s", px(figureWidth), px(h)), "width", figureWidth, "height", h)
	fmt.Fprintf(c, "><style>%s.pic .title{font-size:17px;font-weight:650}.pic .words{font-size:13px}.pic .value{display:none}</style>\n", CSS)
	c.tag("rect", "width", figureWidth, "height", h, "class", "gap")
	text := func(x, y float64, class, words string) { // allows longer texts than canvas.text
		fmt.Fprintf(c, "<text x=\"%s\" y=\"%s\" class=\"%s\">%s</text>\n", px(x), px(y), class, safe(words, 200))
	}
	text(margin, 22, "title", title)
	text(margin, 41, "", strings.Join(key(t), " "))
	fmt.Fprintf(c, "<svg y=\"%s\" height=\"%s\">\n%s</svg>\n", px(figureTop), px(p.bottom+axisTall), p.String())
	for i, m := range moments {
		y := tall + figureLine*float64(i) + 12
		c.tag("circle", "cx", margin+8, "cy", y-4, "r", 8.0, "class", "badge")
		c.text(margin+8, y, "badgeno", fmt.Sprint(m.N))
		c.text(margin+80, y, "words end", m.Time)
		text(margin+90, y, "words", m.Sentence())
	}
	c.WriteString("</svg>\n")
	return c.String()
}
