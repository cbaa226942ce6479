package search

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/election"
	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/history/tolerance"
)

// The states of an election whose times a search measures.
const (
	twoLeaders = iota
	noLeader
	timedStates
)

// timing is the longest time of one schedule with two leaders, or with none.
type timing struct {
	results.Longest
	schedule stepping.Schedule
	rarity   int
}

func timingsOf(job Job, r *stepping.Result, state *election.State) (all [timedStates]timing) {
	for i, span := range []election.Span{twoLeaders: state.LongestOverlap, noLeader: state.LongestVacancy} {
		if span.Lasted < tolerance.Instant {
			continue
		}
		trigger := bug.Read(r).ElectionTrigger(span.From, span.Lasted, state.Round)
		l := results.Longest{Lasted: span.Lasted.Round(100 * time.Millisecond), Endless: span.Endless, Fault: trigger.Words, Only: onlyFor(job.Schedule)}
		switch {
		case trigger.Needs == bug.Nothing:
			l.Fault = "nothing fails"
		case span.OutlastedFault && !span.Endless:
			l.Fault += " (nobody led until that fault had ended)"
		}
		all[i] = timing{l, job.Schedule, trigger.Rarity}
	}
	return all
}

// onlyFor returns the value of --only that selects a schedule.
func onlyFor(s stepping.Schedule) string {
	only := []string{s.Situation}
	for _, d := range s.Deviations {
		if d.Kind != stepping.Arrival && !slices.Contains(only, string(d.Kind)) {
			only = append(only, string(d.Kind))
		}
	}
	return strings.Join(only, ",")
}

// compareLongest counts all endless times as equal.
func compareLongest(a, b results.Longest) int {
	if a.Endless || b.Endless {
		return lastIf(a.Endless, b.Endless)
	}
	return cmp.Compare(a.Lasted, b.Lasted)
}

// keepLongest remembers the worst times, each with its most common fault. Deeper levels do not count, because the
// speed of the machine decides how much of them runs.
func (s *search) keepLongest(f finished) {
	for i, t := range f.timings {
		worst := &s.longest[i]
		if t.Lasted == 0 || f.job.Depth() > verdictDepth {
			continue
		}
		if cmp.Or(compareLongest(t.Longest, worst.Longest), worst.rarity-t.rarity, cmp.Compare(fmt.Sprint(worst.schedule), fmt.Sprint(t.schedule))) > 0 {
			*worst = t
		}
	}
}

// reportLongest measures the worst schedules again with exact timers, because cheap ones end late.
func (s *search) reportLongest(ctx context.Context) {
	if s.Subject.Round == 0 {
		return
	}
	for i, t := range s.longest {
		if t.Lasted == 0 || t.Endless || s.Subject.InRealTime() {
			continue
		}
		o, err := s.Runner.Run(ctx, Job{Job: stepping.Job{Schedule: t.schedule}, Exact: true, Leaf: true})
		if err != nil || !o.conclusive() {
			continue
		}
		if t.Lasted-o.timings[i].Lasted <= max(t.Lasted/2, tolerance.OfSearch(s.Subject.TTL).Jitter) { // a far shorter time comes from random pauses
			s.longest[i] = o.timings[i]
		}
	}
	s.report.Election = &results.Election{TwoLeaders: s.longest[twoLeaders].Longest, NoLeader: s.longest[noLeader].Longest}
}

func (r *Report) markPartialTimes() {
	if r.Election != nil {
		isShard := r.Shard != nil && r.Shard.Of > 1
		r.Election.Partial = !r.Complete(verdictDepth) || r.Only != nil || isShard
	}
}

// worseOf joins the times of two shards. Each may be nil.
func worseOf(a, b *results.Election) *results.Election {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	return &results.Election{
		TwoLeaders: slices.MaxFunc([]results.Longest{a.TwoLeaders, b.TwoLeaders}, compareLongest),
		NoLeader:   slices.MaxFunc([]results.Longest{a.NoLeader, b.NoLeader}, compareLongest),
	}
}
