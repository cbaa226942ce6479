// Package twins checks that no schedule, however odd, makes the checker accuse a correct lock.
package twins

import (
	"bytes"
	"flag"
	"math/rand/v2"
	"testing"

	"lockchaos/checker"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster/sim/vtime"
	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/simulated"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/report"
	"lockchaos/internal/testkit/testtier"
)

var walks = flag.Int("walks", 20, "the number of random walks for each lock")

var callers = flag.Int("callers", 1, "the number of sets of generated callers for each lock")

// deepest is the most deviations in one walk. A complete search never gets that far.
const deepest = 5

func TestCorrectLocksAreNeverAccused(t *testing.T) {
	testtier.In(t, testtier.Long)
	all := map[string]stepping.Subject{
		"single":         {Hosts: 3},
		"redsync-single": {Options: map[string]any{"tries": 1}},
		"redlock":        {Options: map[string]any{"tries": 1}, Nodes: 3},
	}
	sets := map[string]int{}
	for _, d := range designs {
		name := locks.Add(d.system())
		all[name] = stepping.Subject{Options: map[string]any{"max_retries": -1}} // the scripts must not run twice
		if d.keepsDead {
			sets[name] = 0
		}
	}
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			subject, err := search.NewSubject(name, s)
			if err != nil {
				t.Fatal(err)
			}
			n, limited := sets[name]
			if !limited {
				n = *callers
			}
			walk(t, simulated.Runner{Subject: subject, Bubble: func(f func()) { vtime.Bubble(t, f) }}, n)
		})
	}
}

// walk adds random deviations to the situations of a lock and to some sets of generated callers. It shows
// the shortest schedule for each cause of an accusation.
func walk(t *testing.T, r simulated.Runner, sets int) {
	run := func(s stepping.Schedule, trace bool) *search.Outcome {
		o, err := r.Run(t.Context(), search.Job{Job: stepping.Job{Schedule: s, Trace: trace}})
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	rng, accused := rand.New(rand.NewPCG(1, 1)), map[string]stepping.Schedule{}
	ran, unclear := 0, 0
	first := run(stepping.Schedule{Situation: stepping.Contention}, false)
	var situations []stepping.Schedule
	for _, name := range first.Situations {
		situations = append(situations, stepping.Schedule{Situation: name})
	}
	for number := range sets * stepping.FixedCallers(*first.Can) {
		situations = append(situations, stepping.Caller(*first.Can, number+1))
	}
	roots, branching := make([]*search.Outcome, len(situations)), 0 // only situations that offer deviations share the walks
	for i, situation := range situations {
		roots[i] = run(situation, false)
		if !situation.Generated() {
			branching += min(len(roots[i].Next), 1)
		}
	}
	for i, situation := range situations {
		times := max(1, *walks/max(branching, 1))
		if situation.Generated() {
			times = 1
		}
		for range times {
			s, o := situation, roots[i]
			for o.Faults == nil && len(o.Next) > 0 && s.Depth() < deepest {
				s = s.With(o.Next[min(rng.IntN(len(o.Next)), rng.IntN(len(o.Next)))]) // an early deviation leaves room for more
				o, ran = run(s, false), ran+1
				if o.Doubt != "" || o.Diverged {
					unclear++
				}
			}
			if o.Faults != nil {
				if old, ok := accused[o.Faults[0].Name]; !ok || s.Depth() < old.Depth() {
					accused[o.Faults[0].Name] = s
				}
			}
		}
	}
	t.Logf("%d schedules, %d without a verdict", ran, unclear)
	if unclear*10 >= ran {
		t.Error("too few schedules have a verdict")
	}
	for kind, s := range accused {
		t.Errorf("%s with %d deviations in %s: %s", kind, s.Depth(), s.Situation+" "+s.Calls, story(t, run(s, true).History))
	}
}

// story returns the first fault of a history, with its steps.
func story(t *testing.T, saved []byte) string {
	h, err := history.ReadAll(bytes.NewReader(saved), "the schedule")
	if err != nil {
		t.Fatal(err)
	}
	v, err := checker.Judge(h)
	if err != nil {
		t.Fatal(err)
	}
	f := v.LibraryFaults()[0]
	return f.Words + "\n" + report.Sequence(h, &f)
}
