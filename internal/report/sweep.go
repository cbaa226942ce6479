package report

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/report/stats"
	"lockchaos/internal/text/clean"
)

// Sweep writes the findings of a sweep by kind, each with its first failing seed.
func Sweep(w io.Writer, s *runner.Sweep) error {
	var b strings.Builder
	for _, t := range s.Tallies {
		writeTally(&b, t)
	}
	fmt.Fprintf(&b, "\n%s of %.0f simulated seconds in %.1f s", count(s.Done, "run"), s.Simulated, s.Took)
	if s.Took > 0 {
		fmt.Fprintf(&b, ": %.0f times real time", s.Simulated/s.Took)
	}
	b.WriteByte('\n')
	switch {
	case s.Merged != nil:
		merged(&b, s.Merged)
	case s.Done < s.Planned:
		fmt.Fprintf(&b, "INTERRUPTED: %d of %s not done\n", s.Planned-s.Done, count(s.Planned, "run"))
	}
	_, err := io.WriteString(w, clean.Text(b.String()))
	return err
}

// Merged lists the shards of a merged result, and the missing ones.
func Merged(w io.Writer, m *results.Merged) error {
	var b strings.Builder
	merged(&b, m)
	_, err := io.WriteString(w, clean.Text(b.String()))
	return err
}

func merged(b *strings.Builder, m *results.Merged) {
	fmt.Fprintf(b, "merged from %d of %s: %s\n", len(m.From), count(m.Of, "shard"), strings.Join(m.From, ", "))
	if len(m.Ignored) > 0 {
		fmt.Fprintf(b, "ignored, because another copy of the shard counts: %s\n", strings.Join(m.Ignored, ", "))
	}
	if len(m.Commits) > 0 {
		fmt.Fprintf(b, "from different commits: %s\n", strings.Join(m.Commits, ", "))
	}
	if len(m.Missing) == 0 {
		return
	}
	fmt.Fprintf(b, "MISSING results of %d of %s:\n", len(m.Missing), count(m.Of, "shard"))
	const most = 20
	for i, words := range m.Missing {
		if i == most {
			fmt.Fprintf(b, "  and %d more\n", len(m.Missing)-most)
			break
		}
		fmt.Fprintf(b, "  %s\n", words)
	}
}

func writeTally(b *strings.Builder, t *runner.Tally) {
	fmt.Fprintf(b, "\n%s guard %s on sim: %s, %d safe, %d broken, %d inconclusive", t.Scenario, t.Guard, count(t.Seeds, "seed"), t.Safe, t.Violated, t.Inconclusive)
	if t.Failed > 0 {
		fmt.Fprintf(b, ", %d failed", t.Failed)
	}
	b.WriteByte('\n')
	kinds := slices.SortedFunc(maps.Values(t.Kinds), func(a, c *runner.KindTally) int {
		return cmp.Or(cmp.Compare(c.Seeds, a.Seeds), cmp.Compare(a.Kind, c.Kind))
	})
	for _, k := range kinds {
		held := ""
		if k.Contained {
			held = ", made harmless by the guard"
		}
		fmt.Fprintf(b, "  %s in %s, first in seed %d%s\n    %s\n    repeat: %s\n", k.Kind, count(k.Seeds, "seed"), k.First.Seed, held, k.Words, k.First.Repeat)
	}
	if s := t.FirstInconclusive; s != nil {
		fmt.Fprintf(b, "  inconclusive, first in seed %d: %s\n    repeat: %s\n", s.Seed, strings.Join(s.Reasons, "; "), s.Repeat)
	}
	if s := t.FirstFailed; s != nil {
		fmt.Fprintf(b, "  failed, first in seed %d: %s\n    repeat: %s\n", s.Seed, s.Error, s.Repeat)
	}
	for _, s := range t.Unstable {
		fmt.Fprintf(b, "  NOT REPEATABLE: a second run of seed %d had a different history. This is a bug in the simulation\n", s.Seed)
	}
}

// SweepDigest returns a digest of a sweep for a comparison. Each seed counts as a trial. The digest
// has no runs, so the other report formats cannot use it.
func SweepDigest(s *runner.Sweep) *Digest {
	d := &Digest{Headline: fmt.Sprintf("%s of seeds %s on %s", count(s.Done, "run"), s.Seeds, s.World)}
	if s.Shard != nil {
		d.Headline += fmt.Sprintf(", shard %s", s.Shard)
	}
	if s.Done < s.Planned {
		d.Missing = fmt.Sprintf("%d planned runs are MISSING", s.Planned-s.Done)
		d.Headline += "; " + d.Missing
	}
	for _, t := range s.Tallies {
		c := &Cell{System: t.System, Guard: t.Guard, Column: strings.TrimPrefix(t.Scenario, t.System+"/"), Mark: sweepMark(t)}
		c.Rate, c.Unclear = stats.NewRate(t.Violated, t.Violated+t.Safe), t.Inconclusive+t.Failed
		c.Unexpected = len(s.Differences(t)) > 0
		c.found = slices.Sorted(maps.Keys(t.Kinds))
		d.Rows = append(d.Rows, Row{System: c.System, Guard: c.Guard, Cells: []*Cell{c}})
	}
	return d
}

func sweepMark(t *runner.Tally) string {
	switch {
	case t.Violated > 0:
		return string(checker.Violated)
	case t.Failed > 0:
		return "error"
	case t.Inconclusive > 0 || t.Seeds == 0:
		return string(checker.Inconclusive)
	}
	return string(checker.Safe)
}
