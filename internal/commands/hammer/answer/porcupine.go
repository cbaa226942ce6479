package answer

import (
	"fmt"
	"path/filepath"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/timeline"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/drawing"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

// This file shows what Porcupine has found. Porcupine's own picture needs a script and a file of its own, and a mailed
// page has neither. So the page draws the same holds.

const porcupineID = "porcupine"

// porcupine is the section with the holds that Porcupine's own picture has for each lock.
func (t table) porcupine(dir string) []document.Block {
	if !t.r.HasPicture {
		return nil
	}
	all := aside("Porcupine, a linearizability checker, looks for an order of the workers' calls in which one worker at a time has the lock. " +
		"Each bar runs from a worker's lock to its unlock. Red marks two holders: no such order exists for them, so mutual exclusion was violated.")
	for _, l := range t.locks {
		if x := l.Confirmed(); x != nil {
			holds := clashTimeline(x.Clash)
			drawn := drawing.ForEachWidth(drawing.Timeline(holds, drawing.Screen), drawing.Timeline(holds, drawing.Phone))
			drawn.Title = l.Name + ": " + tally.KindNamed(x.Kind).Title
			all = append(all, document.Figure{Pictures: []document.Picture{drawn}, Caption: onClash(x.Clash)})
		}
	}
	all = append(all, document.Code{Label: "Porcupine's own, interactive picture is in the folder of the result", Text: filepath.Join(dir, t.r.Picture)})
	return one(document.Details{ID: porcupineID, Class: "porcupine", From: document.Page, Summary: "What Porcupine found", IsFolded: true, Blocks: all})
}

// clashTimeline has a lane for each hold. The last one is that of the rival.
func clashTimeline(c *checker.Clash) *timeline.Timeline {
	t := new(timeline.Timeline)
	if len(c.Holds) == 0 {
		return t
	}
	rival := c.Holds[len(c.Holds)-1]
	from, to, bothUntil := rival.From, rival.To, rival.To
	for _, h := range c.Holds {
		from, to, bothUntil = min(from, h.From), max(to, h.To), min(bothUntil, h.To)
		t.Hosts = lists.AppendNew(t.Hosts, h.Worker)
		t.Grants = append(t.Grants, timeline.Grant{Host: h.Worker, Promise: []timeline.Interval{{From: h.From, To: h.To}}})
	}
	margin := max((to-from)/8, 10*time.Millisecond)
	t.From, t.To, t.Overlaps = max(from-margin, 0), to+margin, []timeline.Interval{{From: rival.From, To: bothUntil}}
	return t
}

// onClash says what Porcupine has found for two holders, or returns "". c may be nil.
func onClash(c *checker.Clash) string {
	if c == nil || len(c.Holds) == 0 {
		return ""
	}
	var others []string
	for _, h := range c.Holds[:len(c.Holds)-1] {
		others = append(others, h.Worker)
	}
	hold := "A worker unlocks when it releases the lock, or when its lease ends."
	if !c.IsOfLeases() {
		hold = "A worker unlocks when its last read or write has reached the data, even after its lease."
	}
	rival := c.Holds[len(c.Holds)-1]
	return fmt.Sprintf("Porcupine found no legal order of the holders' calls: %s locks at %s, before %s unlocks. %s",
		rival.Worker, duration.Exact(rival.From.Round(time.Millisecond)), plural.List(others, "or"), hold)
}

// onPicture names the locks in Porcupine's picture, or returns "".
func (t table) onPicture() string {
	confirmed := names(t.locks, func(l *tally.Lock) bool { return l.Confirmed() != nil })
	switch {
	case !t.r.HasPicture:
		return ""
	case confirmed == nil:
		return "Porcupine has drawn the first incident"
	}
	return "Porcupine confirms two holders with " + t.someLocks(confirmed)
}
