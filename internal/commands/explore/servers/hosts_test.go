package servers

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
)

// One process carries all hosts, and outlives the death of each of them.
func TestClientsShareAProcess(t *testing.T) {
	t.Parallel()
	s := open(t, python+"prefixed.py tells", 1)
	pool := NewPool(t.Context(), s.Runner.(logged).machine, s.Subject, 1)
	defer pool.Close()
	s.Runner = pool
	run := func(job stepping.Job) *search.Outcome {
		o, err := s.Conclude(t.Context(), search.Job{Job: job})
		if err != nil || o.Doubt != "" || o.Diverged || o.Faults != nil {
			t.Fatalf("%s: %+v, %v", job.Describe(), o, err)
		}
		return o
	}
	root := stepping.Schedule{Situation: stepping.Contention}
	// The client of a dead host is only replaced if one of its connections was broken.
	next, schedule := run(stepping.Job{Schedule: root, Trace: true}).Next, root
	for _, kind := range []stepping.Kind{stepping.LostRequest, stepping.Death} {
		i := slices.IndexFunc(next, func(d stepping.Deviation) bool { return d.Kind == kind && d.Host == 0 })
		schedule = schedule.With(next[i])
		next = run(stepping.Job{Schedule: schedule}).Next
	}
	run(stepping.Job{Schedule: root})
	at := <-pool.places
	pool.places <- at
	stage := at.kept.stage
	if len(stage.processes) != 1 || stage.launches < 4 || stage.hosts[1] == nil {
		t.Errorf("%d processes after %d starts and ends of clients", len(stage.processes), stage.launches)
	}
}

func TestKeyThatNobodyTold(t *testing.T) {
	t.Parallel()
	s := open(t, python+"prefixed.py", 1)
	o, err := s.Conclude(t.Context(), search.Job{Job: stepping.Job{Schedule: stepping.Schedule{Situation: stepping.Contention}}})
	if err != nil || !strings.Contains(o.Doubt, `The workers wrote "app:lock"`) {
		t.Errorf("%+v, %v", o, err)
	}
}
