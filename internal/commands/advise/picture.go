package advise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/timeline"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lists"
)

// story returns the part of a run in which a host worked after it had lost the lock. It leaves out
// lock servers, hosts that never got the lock, tokens and refused acquires.
func (a *Answer) story(run *timeline.Timeline) *timeline.Timeline {
	t := *run
	t.Nodes, t.Keys, t.Clocks, t.LockOps, t.Steps, t.Masters = nil, nil, nil, nil, nil, nil
	t.Grants, t.Effects = slices.Clone(run.Grants), slices.Clone(run.Effects)
	if i := slices.IndexFunc(t.Effects, staleWrite); i >= 0 {
		e := t.Effects[i]
		for _, g := range t.Grants {
			if g.Host == e.Host && g.Token == e.Token {
				t.From = g.Belief[0].From
			}
		}
		t.To = e.To
		t.Grants = slices.DeleteFunc(t.Grants, func(g timeline.Grant) bool {
			return g.Belief[0].From > t.To || g.Belief[len(g.Belief)-1].To < t.From
		})
		t.Effects = slices.DeleteFunc(t.Effects, func(x timeline.Effect) bool { return x.Do == history.Read && x.Host != e.Host })
	}
	t.Hosts = slices.Compact(slices.Sorted(slices.Values(lists.Map(t.Grants, func(g timeline.Grant) string { return g.Host }))))
	a.describe(&t)
	margin := (t.To - t.From) / 100
	t.From, t.To = t.From-margin, t.To+margin
	for i := range t.Grants {
		t.Grants[i].Token = 0
	}
	for i := range t.Effects {
		t.Effects[i].Token = 0
	}
	return &t
}

// staleWrite reports whether a host wrote, or tried to, after another host had got the lock.
func staleWrite(e timeline.Effect) bool { return e.Stale && e.Do == history.Write }

// describe replaces the steps of t by a complete story for readers who do not know this program.
func (a *Answer) describe(t *timeline.Timeline) {
	add := func(at time.Duration, lane, format string, args ...any) {
		if at >= t.From && at <= t.To {
			t.Steps = append(t.Steps, chain.Step{At: at, What: chain.Noted, Actor: lane, Text: lane + " " + fmt.Sprintf(format, args...)})
		}
	}
	for _, g := range t.Grants {
		add(g.Belief[0].From, g.Host, "gets the lock")
		if g.RanOut {
			add(g.Promise[len(g.Promise)-1].To, g.Host, "loses the lock, because its lease has expired, and does not notice")
		}
	}
	for _, e := range t.Effects {
		goes := ""
		if staleWrite(e) {
			goes = "goes on, and "
		}
		switch {
		case e.Do == history.Read:
			add(e.To, e.Host, "looks at the resource")
		case e.OK:
			add(e.To, e.Host, "%s%s", goes, a.Writes(e))
		default:
			add(e.To, e.Host, "%sis refused by the resource", goes)
		}
	}
	for _, f := range t.Faults {
		add(f.From, f.Targets[0], "is paused")
	}
	slices.SortStableFunc(t.Steps, func(a, b chain.Step) int { return cmp.Compare(a.At, b.At) })
}
