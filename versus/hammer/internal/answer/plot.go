package answer

import (
	"fmt"
	"slices"

	"lockchaos/report/drawing"
	"lockchaos/versus/hammer/internal/tally"
)

// The dimensions of the plot of one row, in pixels.
const (
	plotWide    = 590.0
	plotTall    = 304.0
	plotLeft    = 52.0
	plotRight   = plotWide - 14
	nameTall    = 13.0 // one line with the names of faults
	countTop    = 66.0
	countBottom = 216.0
	waitTop     = 234.0
	waitBottom  = 284.0
)

// scales are the ends of the axes that the plots of one lock share.
type scales struct{ seconds, count, wait float64 }

func scalesOf(plots []tally.Plot) (s scales) {
	s.count, s.wait = 1, 0.1
	for _, p := range plots {
		s.seconds = max(s.seconds, p.Length.Seconds())
		for _, point := range p.Points {
			s.count, s.wait = max(s.count, float64(point.Added())), max(s.wait, point.Wait().Seconds())
		}
	}
	return s
}

// plot draws the accepted writes and the counter over time, and below them the time to get the lock.
func plot(s *svg, r *tally.Result, title string, p tally.Plot, most scales) {
	x, y := axis{0, most.seconds, plotLeft, plotRight}, axis{0, most.count, countBottom, countTop}
	s.text(plotLeft, 16, "name", title)
	s.rect(plotLeft, countTop, plotRight-plotLeft, countBottom-countTop, "lane", "")
	s.rect(plotLeft, waitTop, plotRight-plotLeft, waitBottom-waitTop, "lane", "")
	s.timeAxis(x, countTop, waitBottom)
	s.valueAxis(y, 4, plotLeft, plotRight)
	bands(s, p.Bands, x)
	wait := axis{0, most.wait, waitBottom, waitTop}
	var added, values [][2]float64
	waits := [][2]float64{{plotLeft, waitBottom}}
	for i, point := range p.Points {
		from, to := x.at(float64(i)*p.Step.Seconds()), x.at(min(float64(i+1)*p.Step.Seconds(), p.Length.Seconds()))
		added = append(added, [2]float64{to, y.at(float64(point.Added()))})
		values = append(values, [2]float64{to, y.at(float64(point.Value()))})
		waits = append(waits, [2]float64{from, wait.at(point.Wait().Seconds())}, [2]float64{to, wait.at(point.Wait().Seconds())})
	}
	s.line("waits", append(waits, [2]float64{waits[len(waits)-1][0], waitBottom})...)
	s.text(plotLeft+4, waitTop-4, "mute", "time to get the lock")
	s.text(plotLeft-5, waitTop+8, "mute end", fmt.Sprintf("%.1f s", most.wait))
	if len(p.Points) == 0 {
		return
	}
	last := p.Points[len(p.Points)-1]
	if !r.Settings.IsCounter() {
		s.line("count", added...)
		s.text(plotRight, 16, "end", fmt.Sprintf("%d accepted writes", last.Added()))
		return
	}
	back := slices.Clone(values)
	slices.Reverse(back)
	s.line("loss", slices.Concat(added, back)...)
	s.line("added", added...)
	s.line("count", values...)
	class := "end"
	if last.Added() != last.Value() {
		class += " lostname"
	}
	s.text(plotRight, 16, class, fmt.Sprintf("added %d, counter %d", last.Added(), last.Value()))
}

// bands draws the faults. Their names take turns on three lines, and a name without room is left to the tooltip.
func bands(s *svg, all []tally.Band, x axis) {
	var free [3]float64
	for _, b := range all {
		from, to, name := x.at(b.From.Seconds()), x.at(b.To.Seconds()), tally.Noun(b.Kind)
		tooltip := fmt.Sprintf("%s at %s", name, tally.Seconds(b.From))
		s.rect(from, countTop, max(to-from, 2), waitBottom-countTop, "wide", tooltip)
		s.line("bandedge", [2]float64{from, countTop}, [2]float64{from, waitBottom})
		wide := 6.6 * float64(len(name))
		from = min(from, plotWide-wide)
		if line := slices.IndexFunc(free[:], func(x float64) bool { return x <= from }); line >= 0 {
			y := countTop - 5 - nameTall*float64(line)
			s.text(from, y, "faultname", name)
			free[line] = from + wide + 5
		}
	}
}

// rowsOf returns the rows of one lock.
func rowsOf(r *tally.Result, lock string) []*tally.Row {
	return slices.DeleteFunc(slices.Clone(r.Rows), func(row *tally.Row) bool { return row.Lock != lock })
}

func wholePlot(row *tally.Row) *tally.Plot { return &row.Plot }

// plots draws a plot of each row that has one, all to the same scales.
func plots(r *tally.Result, rows []*tally.Row, of func(*tally.Row) *tally.Plot) (all []*svg) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(row *tally.Row) bool { return of(row) == nil })
	var shown []tally.Plot
	for _, row := range rows {
		shown = append(shown, *of(row))
	}
	for i, row := range rows {
		all = append(all, &svg{})
		plot(all[i], r, nameOf(row), shown[i], scalesOf(shown))
	}
	return all
}

// Figure returns the plots of the first lock as a complete SVG file.
func Figure(r *tally.Result) string {
	var s svg
	all := plots(r, rowsOf(r, r.Rows[0].Lock), wholePlot)
	wide, tall := plotWide*float64(len(all)), plotTall+22
	fmt.Fprintf(&s, "<style>%s%s</style>\n", drawing.CSS, style)
	s.rect(0, 0, wide, tall, "gap", "")
	for i, p := range all {
		fmt.Fprintf(&s, "<g transform=\"translate(%.0f 0)\">\n%s</g>\n", plotWide*float64(i), p.String())
	}
	s.text(plotLeft, tall-6, "", plotKey(r))
	return s.framed(wide, tall, "", heading(r))
}

func plotKey(r *tally.Result) string {
	if !r.Settings.IsCounter() {
		return "Blue: accepted writes. Orange: faults."
	}
	return "Dashed: accepted increments. Blue: the counter. Red: lost updates. Orange: faults."
}

// The dimensions of a timeline, in pixels.
const (
	lineWide  = 1180.0
	lineLeft  = 70.0
	lineRight = lineWide - 24
	lanesTop  = 22.0
	laneTall  = 18.0
	valueTall = 84.0
)

// timeline draws who worked as a holder around an incident, and below that the value of the resource.
func timeline(r *tally.Result, x tally.Incident) string {
	var s svg
	t := x.Timeline
	seconds := func(ms int64) float64 { return float64(ms) / 1000 }
	across := axis{seconds(t.From), seconds(t.To), lineLeft, lineRight}
	at := func(ms int64) float64 { return across.at(seconds(ms)) }
	top := lanesTop + laneTall*float64(len(t.Lanes)) + 12
	bottom := top + valueTall
	s.rect(lineLeft, top, lineRight-lineLeft, valueTall, "lane", "")
	s.timeAxis(across, lanesTop, bottom)
	if f := t.Fault; f != nil && f.To.Milliseconds() >= t.From {
		from := at(f.From.Milliseconds())
		s.rect(from, lanesTop, max(at(f.To.Milliseconds())-from, 2), bottom-lanesTop, "wide", "")
		s.text(min(from, lineRight-80), lanesTop-7, "faultname", tally.Noun(f.Kind))
	}
	for i, lane := range t.Lanes {
		y := lanesTop + laneTall*float64(i)
		s.text(lineLeft-8, y+13, "end", lane.Worker)
		for j, span := range slices.Concat(lane.Alone, lane.Shared) {
			class := "alone"
			if j >= len(lane.Alone) {
				class = "shared"
			}
			s.rect(at(span[0]), y+3, max(at(span[1])-at(span[0]), 1.5), laneTall-6, class, "")
		}
	}
	values(&s, t, at, top, bottom)
	name := "data"
	if r.Settings.IsCounter() {
		name = "counter"
	}
	s.text(lineLeft+5, top+13, "mute", name)
	return s.framed(lineWide, bottom+20, "", x.Story)
}

func values(s *svg, t tally.Timeline, at func(ms int64) float64, top, bottom float64) {
	for _, ms := range t.Refused {
		fmt.Fprintf(s, `<path class="cross" d="M%.1f %.1fl7 7m0-7l-7 7"/>`+"\n", at(ms)-3.5, bottom-9)
	}
	if len(t.Values) == 0 {
		return
	}
	y := axis{float64(t.Values[0][1]), float64(t.Values[0][1]), bottom - 14, top + 8}
	for _, v := range t.Values {
		y.least, y.most = min(y.least, float64(v[1])), max(y.most, float64(v[1]))
	}
	s.valueAxis(y, 3, lineLeft, lineRight)
	var points [][2]float64
	for i, v := range t.Values {
		if i > 0 {
			points = append(points, [2]float64{at(v[0]), points[len(points)-1][1]})
		}
		points = append(points, [2]float64{at(v[0]), y.at(float64(v[1]))})
		if slices.Contains(t.Wrong, v[0]) {
			fmt.Fprintf(s, `<circle class="harm" cx="%.1f" cy="%.1f" r="5"/>`+"\n", at(v[0]), y.at(float64(v[1])))
		}
	}
	s.line("count", append(points, [2]float64{lineRight, points[len(points)-1][1]})...)
}
