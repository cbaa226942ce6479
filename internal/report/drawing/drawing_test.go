package drawing

import (
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/golden"
)

const ms = time.Millisecond

func span(from, to int) timeline.Interval {
	return timeline.Interval{From: time.Duration(from) * ms, To: time.Duration(to) * ms}
}

// small returns a minimal timeline: w1 writes after its lease is over.
func small() *timeline.Timeline {
	pause := &chain.Fault{ID: "f1", Name: "pause-host", Effects: []string{history.StopsHost}, Hit: []string{"w1"}}
	return &timeline.Timeline{
		TTL: 300 * ms, End: 400 * ms, From: 0, To: 400 * ms, Whole: true, Why: "the whole run",
		Hosts: []string{"w1", "w2"}, Nodes: []string{"n1"},
		Grants: []timeline.Grant{
			{Host: "w1", Token: 33, Belief: []timeline.Interval{span(12, 360)}, Promise: []timeline.Interval{span(12, 310)}, RanOut: true},
			{Host: "w2", Token: 34, Belief: []timeline.Interval{span(320, 350)}, Promise: []timeline.Interval{span(320, 350)}},
		},
		LockOps: []timeline.LockOp{
			{Interval: span(10, 12), Host: "w1", Do: history.Acquire, Result: history.OK},
			{Interval: span(40, 41), Host: "w2", Do: history.Acquire, Result: history.Refused},
			{Interval: span(318, 320), Host: "w2", Do: history.Acquire, Result: history.OK},
			{Interval: span(350, 351), Host: "w2", Do: history.Release, Result: history.OK},
		},
		Effects: []timeline.Effect{
			{Op: 3, Interval: span(340, 345), Host: "w2", Do: history.Write, Token: 34, Value: 1, OK: true},
			{Op: 4, Interval: span(356, 360), Host: "w1", Do: history.Write, Token: 33, Value: 1, Before: 1, Stale: true},
		},
		Keys: []timeline.Key{
			{Node: "n1", Host: "w1", Interval: span(11, 311)},
			{Node: "n1", Host: "w2", Interval: span(319, 351)},
			{Node: "n1", Host: "w2", Interval: span(370, 395)},
		},
		Faults: []timeline.Fault{{Fault: *pause, Interval: span(14, 355), Proof: []string{"proved: state T"}, Proved: true}},
		Clocks: []timeline.Clock{{Node: "n1", Interval: span(200, 400), Offset: -20 * ms}, {Node: "n1", Interval: span(362, 400), Offset: 80 * ms, Rate: 1.1}},
		Steps: chain.Chain{
			{At: 12 * ms, What: chain.Granted, Actor: "w1", Servers: []string{"n1"}, Token: 33},
			{At: 14 * ms, What: chain.FaultBegins, Fault: pause},
			{At: 310 * ms, What: chain.LeaseEnds, Actor: "w1"},
			{At: 320 * ms, What: chain.Granted, Actor: "w2", Servers: []string{"n1"}, Token: 34},
			{At: 360 * ms, What: chain.Refused, Actor: "w1", Op: 4, Call: "write", Token: 33, Other: "w2", Highest: 34},
		},
		Latency: []timeline.Latency{{Name: "acquire granted", N: 2, P50: 2 * ms, P90: 2 * ms, P99: 2 * ms, Max: 2 * ms,
			Bars: []timeline.LatencyBar{{Interval: span(0, 10), N: 1, Median: 2 * ms, Max: 2 * ms}}}},
	}
}

func TestTimeline(t *testing.T) {
	got := Timeline(small(), Screen)
	golden.Check(t, "testdata/small.svg", got)
	if again := Timeline(small(), Screen); again != got {
		t.Error("the same timeline is drawn in two ways")
	}
	wellFormed(t, got)
	lat := Latency(small())
	golden.Check(t, "testdata/latency.svg", lat)
	wellFormed(t, lat)
	fig := figure(small(), "An order was charged twice")
	golden.Check(t, "testdata/figure.svg", fig)
	wellFormed(t, fig)
}

// figure returns a figure without its style sheet.
func figure(t *timeline.Timeline, title string) string {
	before, rest, _ := strings.Cut(Figure(t, title), "<style>")
	_, after, _ := strings.Cut(rest, "</style>")
	return before + after
}

// wellFormed checks that a picture is valid XML and contains only shapes and text.
func wellFormed(t *testing.T, svg string) {
	t.Helper()
	d := xml.NewDecoder(strings.NewReader(svg))
	for {
		tok, err := d.Token()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatalf("%v in\n%.2000s", err, svg)
		}
		e, ok := tok.(xml.StartElement)
		if !ok {
			continue
		}
		switch e.Name.Local {
		case "svg", "defs", "pattern", "rect", "path", "circle", "text", "title":
		default:
			t.Errorf("element %s", e.Name.Local)
		}
		for _, a := range e.Attr {
			if strings.HasPrefix(a.Name.Local, "on") || a.Name.Local == "href" || strings.Contains(a.Value, "NaN") || strings.Contains(a.Value, "Inf") {
				t.Errorf("attribute %s=%q of %s", a.Name.Local, a.Value, e.Name.Local)
			}
		}
	}
}

// Hostile names stay inside their text element, and long names are shortened.
func TestHostileNames(t *testing.T) {
	tl := small()
	evil := `"><script>alert(1)</script>` + "\x1b[31m\x00\u202e" + strings.Repeat("x", 10_000)
	tl.Hosts[0], tl.Grants[0].Host, tl.Steps[0].Actor, tl.Steps[0].Other = evil, evil, evil, evil
	tl.Nodes[0], tl.Keys[0].Node, tl.Keys[0].Host = evil, evil, evil
	tl.Faults[0].Name, tl.Faults[0].Hit, tl.Faults[0].Proof, tl.Why = evil, []string{evil}, []string{evil}, evil
	tl.Latency[0].Name = evil
	for _, svg := range []string{Timeline(tl, Screen), Latency(tl), figure(tl, evil)} {
		wellFormed(t, svg)
		if strings.ContainsAny(svg, "\x1b\x00\u202e") || len(svg) > 40_000 {
			t.Errorf("%d bytes:\n%.3000s", len(svg), svg)
		}
	}
}

// A timeline with missing parts or without any duration still produces a valid picture.
func TestDegenerate(t *testing.T) {
	one := small()
	one.From, one.To = 320*ms, 320*ms
	many := small()
	for i := range 40 {
		many.Hosts = append(many.Hosts, strings.Repeat("h", i+3))
		many.Nodes = append(many.Nodes, strings.Repeat("n", i+3))
		many.Faults = append(many.Faults, many.Faults[0])
	}
	for name, tl := range map[string]*timeline.Timeline{
		"nothing": {}, "an instant": one, "many": many, "no faults": {TTL: 1, End: 10, To: 10, Hosts: []string{"w1"}},
	} {
		t.Run(name, func(t *testing.T) {
			wellFormed(t, Timeline(tl, Screen))
			wellFormed(t, Latency(tl))
			wellFormed(t, figure(tl, name))
		})
	}
}

// Time always runs from left to right, even across shortened intervals. Events that are close in
// time do not overlap.
func TestScale(t *testing.T) {
	tl := small()
	tl.Steps = slices.Delete(tl.Steps, 2, 4)
	s := newScale(tl, 100, 1000)
	shorts := 0
	for _, p := range s.parts {
		if p.short {
			shorts++
		}
	}
	if shorts != 1 {
		t.Errorf("%d stretches are shortened: %+v", shorts, s.parts)
	}
	last := s.at(0)
	if last != 100 || s.at(400*ms) < 1099.9 || s.at(400*ms) > 1100.1 || s.at(time.Hour) != s.at(400*ms) {
		t.Errorf("from %g to %g", last, s.at(400*ms))
	}
	for d := time.Duration(0); d <= 400*ms; d += ms / 4 {
		if x := s.at(d); x < last {
			t.Fatalf("%s is left of what was before it", d)
		} else {
			last = x
		}
	}
	if apart := s.at(355*ms) - s.at(350*ms); apart < 20 {
		t.Errorf("5 ms are %g apart", apart)
	}
}

func TestSpread(t *testing.T) {
	var all []*badge
	for _, x := range []float64{500, 501, 502, 600, 1170, 1171} {
		all = append(all, &badge{x: x, at: x})
	}
	spread(all, 21, 1180)
	for i := 1; i < len(all); i++ {
		if all[i].x-all[i-1].x < 20.9 || all[i].x > 1180 {
			t.Errorf("badge %d at %g, the one before at %g", i, all[i].x, all[i-1].x)
		}
	}
}

func TestTime(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0 ms", 1500: "0.002 ms", 450 * time.Microsecond: "0.45 ms", 148139007: "148.1 ms", 100 * ms: "100 ms",
		12 * time.Second: "12000 ms", 90 * time.Second: "90 s", -13848217: "-13.8 ms",
	} {
		if got := Time(d); got != want {
			t.Errorf("%d: %s, expected %s", d, got, want)
		}
	}
}

func TestALongLabelIsCutToItsCourse(t *testing.T) {
	k := Course{Width: 370, To: 1, Bands: []Span{{Name: strings.Repeat("abcd ", 20), To: 1}}, Panels: []Panel{{Name: "value", Height: 20, Most: 1}}}
	if want := `"band-name">` + strings.Repeat("abcd ", 11) + "…</text>"; !strings.Contains(k.SVG(), want) {
		t.Errorf("the course lacks %s:\n%s", want, k.SVG())
	}
}
