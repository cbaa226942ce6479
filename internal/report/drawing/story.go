package drawing

import (
	"slices"
	"strings"

	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// The widths of a picture, in pixels. A phone gets a narrow one, so that its labels stay legible.
const (
	Phone  = 370.0
	Screen = 620.0
)

// ForEachWidth has one drawing for a screen or a printer, and one for a phone.
func ForEachWidth(screen, phone string) document.Picture {
	return document.Picture{SVG: `<div class="for-screen">` + screen + `</div><div class="for-phone">` + phone + "</div>"}
}

// Story shows a timeline as each page does: its picture, and the steps that have its numbers. note begins the caption.
// A format without pictures has only the steps. t may be nil.
func Story(t *timeline.Timeline, note string) document.Details {
	if t == nil {
		return document.Details{}
	}
	var figure document.Figure
	if len(t.Hosts)+len(t.Grants) > 0 {
		figure.Pictures = []document.Picture{ForEachWidth(Timeline(t, Screen), Timeline(t, Phone))}
		figure.Caption = strings.Join(append(lists.NonZero(note), key(t)...), " ")
	}
	return document.Details{Class: "chain", Blocks: []document.Block{figure, document.List{IsNumbered: true, Items: document.Items(t.Steps.Lines()...)}}}
}

// key explains the marks that a picture has.
func key(t *timeline.Timeline) []string {
	has := func(fits func(timeline.Effect) bool) bool { return slices.ContainsFunc(t.Effects, fits) }
	_, omitted := DrawnFaults(t)
	var all []string
	for _, x := range []struct {
		isShown bool
		words   string
	}{
		{true, "Bar: a hold or its key."},
		{len(t.LockOps) > 0, "Tick: no grant."},
		{has(func(e timeline.Effect) bool { return e.OK && e.Do == history.Write }), "Dot: a write."},
		{has(func(e timeline.Effect) bool { return e.OK && e.Do == history.Write && (e.Wrong || e.Stale) }), "Ring: a bad one."},
		{has(func(e timeline.Effect) bool { return !e.OK }), "Cross: a refusal by the guard."},
		{slices.ContainsFunc(newScale(t, 0, Screen).parts, func(p part) bool { return p.short }), "⋯: shortened time."},
		{omitted > 0, "Not drawn: " + plural.Count(omitted, "further fault") + "."},
	} {
		if x.isShown {
			all = append(all, x.words)
		}
	}
	return all
}
