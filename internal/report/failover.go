package report

import (
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"lockchaos/faults"
	"lockchaos/internal/history"
	"lockchaos/internal/text/clean"
)

// failovers says how the lock of --lock did in each scenario that replaces the master. It returns "" if
// there is none.
func (d *Digest) failovers(width int) string {
	var names, results []string
	left := 0
	for _, q := range d.Questions {
		if len(q.Cells) == 0 || !q.Cells[0].Shown.failsOver() {
			continue
		}
		t := q.Cells[0].Shown
		situation, _, _ := strings.Cut(q.About, ";")
		result := t.Outcome()
		if words := t.prevented(); words != "" {
			result = words
		} else if harm := q.Cells[0].harm(); result == broken && harm != "" {
			result += ", " + harm
		}
		name := "  " + clean.Line(path.Base(q.Scenario), maxName)
		names, results = append(names, name), append(results, clean.Line(capital(situation)+": "+result, maxWords))
		left = max(left, utf8.RuneCountInString(name)+2)
	}
	if names == nil {
		return ""
	}
	text := "What happens in a failover?\n"
	for i, name := range names {
		text += hanging(width, pad(name, left), left, results[i])
	}
	return text + "\n"
}

// failsOver reports whether the scenario of a run with --lock replaces the master.
func (t *RunSummary) failsOver() bool {
	return t.Lock != "" && slices.ContainsFunc(t.options().Faults, func(f struct{ Fault string }) bool {
		kind, _ := faults.Find(f.Fault)
		return slices.Contains(kind.Effects, history.ReplacesMaster)
	})
}

// prevented says how the lock prevented the situation of its scenario. It returns "" if that is not known.
func (t *RunSummary) prevented() string {
	if t.Verdict == nil || t.Verdict.PreventedBy == "" {
		return ""
	}
	return "prevented: " + t.Verdict.PreventedBy
}
