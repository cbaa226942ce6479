package report

import (
	"slices"
	"sort"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
)

// This file keeps the list of all that differs between two results, the largest change first.

// changeLine is one line of that list. failure is the name of the new failure that it tells, or "".
type changeLine struct {
	size          float64
	text, failure string
}

// The sizes order the changes. That of a rate or an outage is between 0 and 1, and a failure adds sizeOfFailure.
const sizeOfNoChange, sizeOfOutcome, sizeOfFailure, sizeOfSetting = -1.0, 1.0, 2.0, 4.0

func (x *Comparison) list(size float64, line string) { x.insert(changeLine{size: size, text: line}) }

// fail adds a new failure, and its line.
func (x *Comparison) fail(size float64, change string, f Failure) {
	x.Failures = append(x.Failures, f)
	x.insert(changeLine{sizeOfFailure + size, change + ": " + checkWords(results.Check{Name: f.Name, Known: f.Known, Words: f.Words}), f.Name})
}

// insert puts a change before all smaller ones.
func (x *Comparison) insert(d changeLine) {
	i := sort.Search(len(x.lines), func(i int) bool { return x.lines[i].size < d.size })
	x.lines = slices.Insert(x.lines, i, d)
}

// CauseLines has a line for each bug of two searches, or for each check that has changed.
func (x *Comparison) CauseLines() []string {
	return lists.Map(x.lines, func(d changeLine) string { return d.text })
}

// Differences has all that a comparison has found, also in its parts. The nightly job saves these fields with its decision.
type Differences struct {
	Failures []Failure `json:"new_failures,omitempty"`
	Settings []string  `json:"changed_settings,omitempty"`
	// Others has a line for each change that is neither a failure nor a setting.
	Others []string `json:"other_changes,omitempty"`
}

// Differences returns the new failures, the changed settings and the other changes.
func (x *Comparison) Differences() Differences {
	all := Differences{Failures: x.Failures}
	for _, p := range append([]*Comparison{x}, x.Parts...) {
		where := ""
		if p != x {
			where = " (" + clean.Line(p.Title, maxWords) + ")"
		}
		for _, d := range p.lines {
			switch {
			case d.size == sizeOfSetting:
				all.Settings = append(all.Settings, d.text+where)
			case d.size != sizeOfNoChange && d.failure == "":
				all.Others = append(all.Others, d.text+where)
			}
		}
		for _, c := range p.Changed[p.New:] {
			all.Others = append(all.Others, clean.Line("changed: "+c.name()+": "+c.words(), maxWords)+where)
		}
	}
	return all
}

// items has each difference. Below a new failure, it says how to fix and to replay it.
func (x *Comparison) items() (all []document.Item) {
	const mostCells = 10 // their table follows, and has all
	for _, d := range x.lines {
		item := document.Item{Text: d.text}
		if i := slices.IndexFunc(x.Failures, func(f Failure) bool { return f.Name == d.failure }); i >= 0 {
			item.Parts = x.Failures[i].parts()
		}
		all = append(all, item)
	}
	for _, f := range x.Failures[:min(x.New, mostCells)] {
		if parts := f.parts(); parts != nil {
			all = append(all, document.Item{Text: "new: " + f.Name, Parts: parts})
		}
	}
	return all
}

func (f Failure) parts() []string {
	if f.File == "" {
		return f.Details
	}
	return append(slices.Clone(f.Details), "Failure file, for chaos replay: "+f.File)
}
