package answer

import (
	"strings"
	"testing"

	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/commands/versus/export"
)

func stateOf(c *tally.WorstCase) string {
	switch {
	case !c.HasTarget():
		return "no target"
	case c.Skip != nil:
		return map[bool]string{true: "impossible", false: "untried"}[c.Skip.Impossible]
	case c.IsOpen() && c.Doubt != "":
		return "undecided"
	case c.IsOpen() && c.NotRun:
		return "missing"
	}
	return "answered"
}

func TestSavedCellKeepsItsState(t *testing.T) {
	for cell, want := range map[string]string{
		// as up to 0.11.0
		`"skip": {"short": "no replicas", "impossible": true}`: "no target",
		`"skip": {"short": "noeviction", "impossible": true}`:  "impossible",
		`"skip": {"short": "maxmemory 0", "impossible": true}`: "impossible",
		`"skip": {"short": "no handover"}`:                     "untried",
		`"doubts": ["it was not run"]`:                         "missing",
		`"doubts": ["it was not run", "a stall"]`:              "undecided",
		// as today
		`"skip": {"short": "no way", "impossible": true, "obstacle": "setting"}`: "impossible",
		`"doubts": ["any words"], "not_run": true`:                               "missing",
	} {
		a, err := export.Decode([]byte(`{"guards": [{}], "locks": [{"name": "x"}], "rows": [{"cells": [{` + cell + `}]}]}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := stateOf(a.Locks[0].Cases[0]); got != want {
			t.Errorf("%s: %s, expected %s", cell, got, want)
		}
	}
}

// Up to 0.11.0, a table had no trials, other titles, and only a word for each outage.
func TestSavedTableGetsTheRowsOfToday(t *testing.T) {
	a, err := export.Decode([]byte(`{"guards": [{}], "locks": [{"name": "x"}], "rows": [
		{"id": "gone", "title": "its own words", "cells": [{"answer": "one-holder"}]},
		{"id": "dies", "title": "any words", "cells": [{"answer": "one-holder", "hammer": {"work": "down", "tone": "costly"}}]},
		{"id": "slow", "title": "any words", "cells": [{"answer": "one-holder", "hammer": {"work": "ok", "tone": "safe"}}]},
		{"id": "evicts", "cells": [{"answer": "not-applicable", "skip": {"short": "noeviction", "why": "it refuses", "impossible": true}}]},
		{"id": "paused", "title": "any words", "cells": [{"answer": "two-holders"}]}]}`))
	if err != nil {
		t.Fatal(err)
	}
	const want = "the holder is paused two holders a server's memory is full n/a * a machine dies down a server is slow ok its own words one holder"
	if text := allFormats(t, a)["terminal"]; !strings.Contains(text, want) {
		t.Error(text)
	}
}
