package answer

import (
	"fmt"
	"html"
	"math"
	"strings"
	"time"

	"lockchaos/report/clean"
)

// svg collects the elements of a drawing. Its classes are those of drawing.CSS and of style.
type svg struct{ strings.Builder }

// style has the classes that only a hammer needs.
const style = `.pic .loss{fill:var(--bad);opacity:.25}.pic .added{stroke:var(--mute);stroke-width:1.4;stroke-dasharray:5 3;fill:none}` +
	`.pic .count{stroke:var(--h0);stroke-width:2;fill:none;stroke-linejoin:round}.pic .waits{fill:var(--h1);opacity:.65}` +
	`.pic .alone{fill:var(--h0)}.pic .shared{fill:var(--bad)}.pic .lostname{fill:var(--bad);font-weight:650}.pic .wide{fill:var(--fault);opacity:.14}`

// framed returns the drawing as an element of a page.
func (s *svg) framed(width, height float64, class, title string) string {
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" class="pic %s" role="img" aria-label="%s" viewBox="0 0 %.0f %.0f">`+"\n%s</svg>\n",
		class, safe(title), width, height, s.String())
}

func (s *svg) rect(x, y, w, h float64, class, tooltip string) {
	fmt.Fprintf(s, `<rect x="%.1f" y="%.1f" width="%.1f" height="%.1f" class="%s">`, x, y, w, h, class)
	if tooltip != "" {
		fmt.Fprintf(s, "<title>%s</title>", safe(tooltip))
	}
	s.WriteString("</rect>\n")
}

func (s *svg) text(x, y float64, class, words string) {
	fmt.Fprintf(s, `<text x="%.1f" y="%.1f" class="%s">%s</text>`+"\n", x, y, class, safe(words))
}

// line draws a line through points. A class with a fill makes it an area.
func (s *svg) line(class string, points ...[2]float64) {
	fmt.Fprintf(s, `<polyline class="%s" points="`, class)
	for i, p := range points {
		isFlat := i > 0 && i+1 < len(points) && p[1] == points[i-1][1] && p[1] == points[i+1][1]
		if !isFlat {
			fmt.Fprintf(s, "%.1f,%.1f ", p[0], p[1])
		}
	}
	s.WriteString("\"/>\n")
}

func safe(words string) string { return html.EscapeString(clean.Line(words, 120)) }

// axis maps the values from least to most to the positions from start to end.
type axis struct{ least, most, start, end float64 }

// at returns the position of a value, or the nearer end for a value beyond the axis.
func (a axis) at(v float64) float64 {
	if a.most <= a.least {
		return a.start
	}
	return a.start + (a.end-a.start)*min(max((v-a.least)/(a.most-a.least), 0), 1)
}

// ticks returns at most n round values of the axis, none closer than finest.
func (a axis) ticks(n int, finest float64) (all []float64) {
	raw := max((a.most-a.least)/float64(n), finest)
	step := math.Pow(10, math.Floor(math.Log10(raw)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if step*factor >= raw {
			step *= factor
			break
		}
	}
	for i := math.Ceil(a.least / step); i*step <= a.most && len(all) <= n; i++ {
		all = append(all, i*step)
	}
	return all
}

// timeAxis labels an axis of seconds, with rules from top to bottom.
func (s *svg) timeAxis(a axis, top, bottom float64) {
	unit, name := 1.0, "s"
	if a.most > (10 * time.Minute).Seconds() {
		unit, name = 60, "min"
	}
	for _, t := range (axis{least: a.least / unit, most: a.most / unit}).ticks(8, 0.01) {
		x := a.at(t * unit)
		s.line("rule", [2]float64{x, top}, [2]float64{x, bottom})
		s.text(x, bottom+13, "mute mid", fmt.Sprintf("%.6g %s", t, name))
	}
}

// valueAxis labels an axis of counts, with rules from left to right.
func (s *svg) valueAxis(a axis, n int, left, right float64) {
	for _, v := range a.ticks(n, 1) {
		s.line("rule", [2]float64{left, a.at(v)}, [2]float64{right, a.at(v)})
		s.text(left-5, a.at(v)+3.5, "mute end", fmt.Sprintf("%.0f", v))
	}
}
