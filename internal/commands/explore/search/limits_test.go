package search

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// slow is a lock whose schedules take one second each.
type slow struct{ tree }

func (s slow) Run(ctx context.Context, job Job) (*Outcome, error) {
	select {
	case <-time.After(time.Second):
		return s.tree.Run(ctx, job)
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// The levels of the lock take 2, 16 and 56 seconds.
func TestLimitsOfTime(t *testing.T) {
	const ms = time.Millisecond
	broken := tree(func(j Job, o *Outcome) {
		if j.Situation == "other" {
			o.Faults = showing("no-grant")
		}
	})
	for name, c := range map[string]struct {
		plan Search
		lock tree
		took time.Duration
		code int
		says string
	}{
		"limit in level 0":       {Search{For: 500 * ms}, nil, 500 * ms, 2, "without --for"},
		"limit in a repetition":  {Search{For: 2500 * ms}, broken, 2500 * ms, 2, "it showed no-grant, but the time ended"},
		"verdict after the time": {Search{Spare: time.Second}, nil, 18 * time.Second, 0, "in all 16 test cases with 1 fault. Set-up"},
		"time after the verdict": {Search{Spare: 20500 * ms}, nil, 20500 * ms, 0, "in 2 of about 56 with 2"},
		"the callers are extra":  {Search{Spare: 20500 * ms, Callers: true, Subject: stepping.Subject{World: scenario.Simulation}}, nil, 128500 * ms, 0, "in 2 of about 56 with 2"},
		"also beside the level":  {Search{Spare: 20500 * ms, Callers: true, Jobs: 2}, nil, 74500 * ms, 0, "in 20 of about 56 with 2"},
	} {
		synctest.Test(t, func(t *testing.T) {
			c.plan.Runner = slow{c.lock}
			began := time.Now()
			r, err := c.plan.Run(t.Context())
			text := fmt.Sprint(r.Answer(), r.Notes())
			if took := time.Since(began); err != nil || took != c.took || r.ExitCode() != c.code || !strings.Contains(text, c.says) {
				t.Errorf("%s: %s, exit code %d, %v: %s", name, took, r.ExitCode(), err, text)
			}
		})
	}
}

// The callers wait most of their time, so they do not wait for the end of the level, too.
func TestCallersRunBesideTheVerdict(t *testing.T) {
	for limit, wantBeside := range map[time.Duration]bool{0: true, time.Hour: false} {
		var callers atomic.Int32
		var beside atomic.Bool
		began := make(chan struct{})
		lock := tree(func(job Job, o *Outcome) {
			switch {
			case job.Generated() && callers.Add(1) == 1:
				close(began)
			case !job.Generated() && len(job.Deviations) == 1 && limit == 0:
				<-began
				beside.Store(true)
			case !job.Generated() && callers.Load() > 0:
				beside.Store(true)
			}
		})
		r, err := Search{Runner: lock, Callers: true, Depth: 1, Jobs: 4, For: limit}.Run(t.Context())
		if err != nil || beside.Load() != wantBeside {
			t.Errorf("limit %s: beside is %v, error %v", limit, beside.Load(), err)
		}
		if r.Levels[1].Ran != 16 || r.Callers.Programs != 12 || r.Callers.Ran != 12*9 || r.Callers.Cut {
			t.Errorf("limit %s: %+v, %+v", limit, r.Levels, r.Callers)
		}
	}
}

// Each repetition here ends only after that of the other cause has begun.
func TestCausesAreConfirmedSideBySide(t *testing.T) {
	began := map[string]chan struct{}{"orphan": make(chan struct{}), "wedge": make(chan struct{})}
	repeats := map[string]*atomic.Int32{"orphan": {}, "wedge": {}}
	lock := tree(func(job Job, o *Outcome) {
		if len(job.Deviations) == 0 {
			return
		}
		names := []string{"orphan", "wedge"}
		mine, other := names[job.Deviations[0].Nth%2], names[1-job.Deviations[0].Nth%2]
		o.Faults = showing(mine)
		if !job.Trace {
			return
		}
		if repeats[mine].Add(1) == 1 {
			close(began[mine])
		}
		<-began[other]
	})
	r, err := Search{Runner: lock, Depth: 1, Jobs: 16}.Run(t.Context())
	if err != nil || len(r.Faults()) != 2 || r.Levels[1].Faulty != 16 {
		t.Fatal(r.Answer(), err)
	}
	for name, n := range repeats {
		if n.Load() > 3 { // twice to confirm it, and once for a shorter example
			t.Errorf("new processes repeated %s %d times", name, n.Load())
		}
	}
}

func TestProgressNamesTheCauses(t *testing.T) {
	lock := tree(func(job Job, o *Outcome) {
		if at(job, 2) || at(job, 3) {
			o.Faults = showing("orphan", "wedge", "crash")
		}
	})
	var last string
	show := func(depth int, l results.Level, found []string) {
		counts, doing := ProgressWords(depth, l)
		last = counts + ". " + doing + " " + BugsSoFar(found)
	}
	if _, err := (Search{Runner: lock, Depth: 1, Accept: []string{"wedge"}, Progress: show}).Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if want := "16 of about 16 done. Test cases with 1 injected fault. Bugs so far: orphan, crash (Ctrl-C stops, and explains them)."; last != want {
		t.Errorf("the line is %q", last)
	}
}

// spinning is a lock with a bug in the first caller. Each shorter caller takes an hour.
type spinning struct{ tree }

func (s spinning) Run(ctx context.Context, job Job) (*Outcome, error) {
	if job.Generated() && job.Calls != stepping.Caller(history.Abilities{}, 1).Calls {
		select {
		case <-time.After(time.Hour):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	return s.tree.Run(ctx, job)
}

func TestShrinkingEndsInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lock := spinning{func(job Job, o *Outcome) {
			if job.Generated() {
				o.Faults = showing("wedge")
			}
		}}
		began := time.Now()
		r, err := Search{Runner: lock, Callers: true, Depth: 1, Only: []string{"caller-1"}}.Run(t.Context())
		if took := time.Since(began); err != nil || took != shrinkTime || len(r.Faults()) != 1 {
			t.Errorf("%s, %v: %s", took, err, r.Answer())
		}
	})
}
