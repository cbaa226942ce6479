// Package storytest checks a chain of steps and its picture against the events of their history.
package storytest

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/report/drawing"
)

// flaw matches a sentence with an empty part, a raw link, or the mark of a wrong format.
var flaw = regexp.MustCompile(`^\W|  | [.,:]|[.,:][.,]|\(\)|""|\w>\w|%!|<nil>|\b(of|on|and|from|to|for|with|between|the|an?)[.,]|\b0 (updates|workers|times)`)

var name = regexp.MustCompile(`\b[wns]\d+\b`)

// Check fails the test unless each step is a whole sentence, each name in it has a lane, each number is drawn, and each
// drawn fault has the times and the targets of the history.
func Check(t testing.TB, h *history.History, tl *timeline.Timeline) {
	t.Helper()
	pictures := []string{drawing.Timeline(tl, drawing.Screen), drawing.Timeline(tl, drawing.Phone)}
	draws := func(class, text string) bool {
		pattern := regexp.MustCompile(`class="` + class + `[^"]*">` + regexp.QuoteMeta(html.EscapeString(text)) + "<")
		return pattern.MatchString(pictures[0]) && pattern.MatchString(pictures[1])
	}
	for _, m := range tl.Steps.Moments() {
		own, _, _ := strings.Cut(m.Sentence(), `"`) // a client's error may say anything
		if flaw.MatchString(own) || len(strings.Fields(own)) < 2 {
			t.Errorf("step %d is no whole sentence: %s", m.N, m.Sentence())
		}
		if m.At < tl.From || m.At > tl.To || !draws("badgeno", fmt.Sprint(m.N)) {
			t.Errorf("step %d is not in the picture: %s", m.N, tl.Steps.Words())
		}
		for _, who := range name.FindAllString(own, -1) {
			if !draws("lane-name", who) {
				t.Errorf("%s has no lane: %s", who, m.Sentence())
			}
		}
	}
	drawn, _ := drawing.DrawnFaults(tl)
	for _, s := range tl.Steps.Only(chain.FaultBegins) {
		if !slices.ContainsFunc(drawn, func(f timeline.Fault) bool { return f.ID == s.Fault.ID && f.From == s.At }) {
			t.Errorf("the fault %s is not drawn from %s on: %s", s.Fault.ID, s.At, tl.Steps.Words())
		}
	}
	for _, f := range drawn {
		checkFault(t, h, f)
		if title := fmt.Sprintf(", %s to %s</title>", drawing.Time(f.From), drawing.Time(f.To)); !strings.Contains(pictures[0], title) {
			t.Errorf("the picture lacks the fault %+v", f)
		}
	}
}

func checkFault(t testing.TB, h *history.History, f timeline.Fault) {
	t.Helper()
	var targets []string
	starts, ends := time.Duration(-1), []time.Duration{h.Events[len(h.Events)-1].T}
	for _, e := range h.Events {
		if e.Fault == nil || e.Fault.ID != f.ID {
			continue
		}
		if ends = append(ends, e.T); e.Fault.Step == history.FaultStart && starts < 0 {
			starts = e.T
		}
		if e.Fault.Step == history.FaultHeal && !f.Does(history.RestartsNode, history.StrandsConnections, history.LosesReply) {
			ends = []time.Duration{e.T}
		}
		if e.Fault.Targets != nil {
			targets = e.Fault.Targets
		}
	}
	if f.From != starts || !slices.Contains(ends, f.To) {
		t.Errorf("%s %s is drawn from %s to %s, but began at %s, and ended at one of %s", f.Name, f.ID, f.From, f.To, starts, ends)
	}
	var touched []string
	for _, target := range targets {
		sides := strings.Split(target, ">")
		touched = append(touched, sides...)
		if !slices.ContainsFunc(sides, func(side string) bool { return slices.Contains(f.Hit, side) }) {
			t.Errorf("%s %s is drawn on %s, but hit %s", f.Name, f.ID, f.Hit, target)
		}
	}
	for _, hit := range f.Hit {
		if !slices.Contains(touched, hit) {
			t.Errorf("%s %s is drawn on %s, but hit only %s", f.Name, f.ID, hit, targets)
		}
	}
}
