package search

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/report/page"
	"lockchaos/internal/text/redact"
)

// Describe returns the search in the shape of all results, with a check for each cause.
func (r *Report) Describe() *results.Result {
	d := r.Heading()
	if err := r.checkFormat(); err != nil {
		d.Lacks(results.SearchFile + " cannot be read: " + err.Error())
		return d
	}
	d.Answer, d.ExitCode, d.Complete = r.Answer(), r.ExitCode(), true
	if len(r.Cases) > 0 {
		d.Page = page.File
	}
	d.Bugs = r.Bugs()
	for _, c := range r.Faults() {
		check := results.Check{Name: c.name(), Bug: c.Bug, Known: c.Known, Status: results.Failed, Words: string(c.Harm), Run: filepath.ToSlash(r.key(c).Path())}
		if c.Accepted {
			check.Status = results.Known
		}
		if c.Count > 0 && c.Bug == "" { // a bug has no such count, because one test case can show several of its causes
			check.Words += ", in " + counted(c.Count, "test case")
		}
		if c.Known != nil {
			check.Words = strings.Join(append([]string{check.Words}, c.Known.Remarks()...), "; ")
		}
		d.Checks = append(d.Checks, check)
	}
	if gap := r.cutShort(); gap != "" {
		d.Lacks(gap)
	} else if d.ExitCode == results.ExitInconclusive {
		d.Lacks("some test cases gave no result")
	}
	return d
}

// Heading returns the kind and the subject. They are known before the search runs.
func (r *Report) Heading() *results.Result {
	s := r.Subject
	words := []string{s.Name}
	if lock := (scenario.Lock{Command: s.Command}); lock.Title() != "" {
		words[0] = lock.Family()
	}
	words = append(words, settingWords(s, func(_ string, value any) string { return fmt.Sprint(value) })...)
	if r.Only != nil {
		words = append(words, "only "+strings.Join(slices.Sorted(slices.Values(r.Only)), " "))
	}
	return &results.Result{Kind: results.KindExplore, Subject: strings.Join(words, ", "), World: s.World, Shard: r.Shard, Started: r.Started}
}

// settingWords names the servers of a subject, and its options. spell writes the value of an option.
func settingWords(s stepping.Subject, spell func(name string, value any) string) (words []string) {
	if s.Nodes > 1 {
		words = append(words, counted(s.Nodes, "node"))
	}
	if s.Replica {
		words = append(words, "a replica")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Options)) {
		if name != stepping.OwnTimeouts {
			words = append(words, name+"="+spell(name, redact.Settings(s.Command, s.Options)[name]))
		}
	}
	return words
}
