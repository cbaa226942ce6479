package answer

import (
	"fmt"
	"strings"
	"time"

	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/document"
	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
)

// This file words a hammer that still runs.

// Takes says how long a hammer will take.
func Takes(expected time.Duration) string {
	if expected < 2*time.Minute {
		return "This test takes about " + duration.Exact(expected.Round(5*time.Second)) + "."
	}
	return "This test takes about " + duration.Exact(expected.Round(time.Minute)) + "."
}

// Progress is one line for a log. The current round has some runs, of which some have begun. fault may be "".
func Progress(r *tally.Result, begun, runs int, running time.Duration, fault string) string {
	words := fmt.Sprintf("round %d has begun %d of its %s", r.Rounds+1, begun, plural.Count(runs, "run"))
	if r.IsRandom() {
		words = roundsDone(r)
	}
	return joined(fmt.Sprintf("after %s: %s.", duration.Exact(running.Truncate(time.Second)), words), onFault(fault), r.Sums())
}

func onFault(noun string) string {
	if noun == "" {
		return ""
	}
	return "Fault: " + noun + "."
}

// SoFar returns the counts of a call that still runs, cut to the width of a terminal. expected may be 0, and fault "".
func SoFar(r *tally.Result, expected, running time.Duration, fault string, room int) string {
	t, takes, rounds := tableOf(r), "Ctrl-C ends the test.", ""
	if expected > 0 {
		takes = Takes(expected) + " Ctrl-C ends it."
	}
	if r.IsRandom() {
		rounds = roundsDone(r) + "."
	}
	now := joined(fmt.Sprintf("Running for %s.", duration.Exact(running.Truncate(time.Second))), rounds, onFault(fault))
	var text, cut strings.Builder
	d := document.Document{Blocks: append(document.Paragraphs(document.Aside, takes, now), t.grid("", t.counts()))}
	_ = d.Terminal(&text, document.Screen, room-1) // a Builder takes everything
	for line := range strings.Lines(text.String()) {
		letters := []rune(strings.TrimSuffix(line, "\n"))
		cut.WriteString(string(letters[:min(len(letters), room-1)]) + "\n")
	}
	return cut.String()
}
