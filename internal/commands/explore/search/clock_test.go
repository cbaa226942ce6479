package search

import (
	"sync/atomic"
	"testing"
	"time"

	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
)

var onClock = stepping.Subject{Clock: stepping.VirtualClock, TTL: 10 * time.Second}

// A lock that counts its sleeps fails in each schedule with cheap timers.
func TestCheapTimersAccuseNobody(t *testing.T) {
	lock := tree(func(j Job, o *Outcome) {
		if !j.Exact && !j.Trace {
			o.History, o.Faults = nil, showing("overstay")
		}
	})
	r, err := Search{Subject: onClock, Runner: lock, Depth: 1}.Run(t.Context())
	if err != nil || r.ExitCode() != 0 || r.Unrepeated != 0 {
		t.Error(r.Answer(), r.Notes(), err)
	}
}

func TestLeastSkewOfAllSchedules(t *testing.T) {
	breaksAt := map[int]time.Duration{0: 15 * time.Second, 3: 3500 * time.Millisecond, 6: 9 * time.Second}
	lock := tree(func(j Job, o *Outcome) {
		for i := range o.Next {
			o.Next[i].Kind = stepping.ClockAhead
		}
		if !j.Skews() {
			return
		}
		if d := j.Deviations[0]; breaksAt[d.Nth] != 0 && d.Skew(onClock.TTL) >= breaksAt[d.Nth] {
			o.Faults = showing(cause.ClockSkew)
		}
	})
	r, err := Search{Subject: onClock, Runner: lock, Depth: 1}.Run(t.Context())
	if err != nil || len(r.Faults()) != 1 || r.Faults()[0].Deviations[0].By != 4*time.Second {
		t.Error(r.Answer(), r.Faults(), err)
	}
}

// A cause that shows without a wrong clock must not come back under the name of the skew.
func TestNoSkewAfterAnAcceptedCause(t *testing.T) {
	lock := tree(func(j Job, o *Outcome) {
		for i := range o.Next {
			o.Next[i].Kind = stepping.ClockBehind
		}
		o.Faults = showing("orphan")
		if j.Skews() {
			o.Faults = showing(cause.ClockSkew)
		}
	})
	r, err := Search{Subject: onClock, Runner: lock, Depth: 1, Accept: []string{"orphan"}}.Run(t.Context())
	if err != nil || r.ExitCode() != 0 {
		t.Error(r.Answer(), err)
	}
}

// Many schedules under way show one cause, but a run with exact timers is slow.
func TestOneExactRunForEachCause(t *testing.T) {
	var exact, cheap atomic.Int32
	allUnderWay := make(chan struct{})
	lock := tree(func(j Job, o *Outcome) {
		if len(j.Deviations) == 0 {
			return
		}
		o.Faults = showing("orphan")
		switch {
		case j.Exact:
			exact.Add(1)
			time.Sleep(50 * time.Millisecond) // the others come meanwhile
		case j.Trace:
		case cheap.Add(1) == 8:
			o.History = nil
			close(allUnderWay)
		default:
			o.History = nil
			<-allUnderWay
		}
	})
	r, err := Search{Subject: onClock, Runner: lock, Depth: 1, Jobs: 16}.Run(t.Context())
	if err != nil || r.ExitCode() != 1 || exact.Load() != 1 {
		t.Error(r.Answer(), exact.Load(), err)
	}
}

// Each try costs seconds until the clock fails, and real time can never give a host a wrong clock.
func TestSkewInRealTimeIsNotRepeated(t *testing.T) {
	runs := 0
	lock := tree(func(_ Job, o *Outcome) {
		runs++
		o.RealTime, o.Doubt = "a host spins", "no wrong clock"
	})
	skewed := stepping.Schedule{Deviations: []stepping.Deviation{{Kind: stepping.ClockAhead}}}
	o, err := Search{Subject: onClock, Runner: lock}.Conclude(t.Context(), Job{Job: stepping.Job{Schedule: skewed}})
	if err != nil || o.conclusive() || runs != 1 {
		t.Errorf("%d runs: %+v, %v", runs, o, err)
	}
}
