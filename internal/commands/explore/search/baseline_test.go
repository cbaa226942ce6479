package search

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/explore/stepping"
)

// leasedLock is a Runner for a lock of which only the lease matters.
type leasedLock struct {
	subject       *stepping.Subject
	lease, expiry func(asked time.Duration) time.Duration
}

func (l leasedLock) Run(_ context.Context, job Job) (*Outcome, error) {
	b := stepping.Baseline{Expiry: l.expiry(l.subject.TTL), Rival: stepping.RivalGotIn}
	if job.RivalAfter < l.lease(l.subject.TTL) {
		b.Rival = stepping.RivalKeptOut
	}
	return &Outcome{Baseline: b}, nil
}

func TestUnderstandTheLease(t *testing.T) {
	type rule = func(time.Duration) time.Duration
	fixed := func(d time.Duration) rule { return func(time.Duration) time.Duration { return d } }
	times := func(f float64) rule {
		return func(d time.Duration) time.Duration { return time.Duration(f * float64(d)) }
	}
	atLeast := func(d time.Duration) time.Duration { return max(d, 5*time.Second) }
	for name, c := range map[string]struct {
		lease, expiry rule
		realTime      bool
		want          string
	}{
		"as asked":            {times(1), times(1), false, "1s [] <nil>"},
		"as asked, in a row":  {times(1), fixed(0), false, "1s [] <nil>"},
		"a late clean-up":     {times(1), fixed(time.Minute), false, "1s [] <nil>"},
		"no end":              {fixed(1000 * time.Hour), fixed(0), false, "1s [The lock of a dead holder lasted over 10m, so the search assumed that it has no lease.] <nil>"},
		"ends with a session": {fixed(0), fixed(0), false, "1s [] <nil>"},
		"fixed":               {fixed(time.Minute), fixed(time.Minute), false, "1m0s [The lock"},
		"fixed, in a value":   {fixed(45 * time.Second), fixed(time.Hour), false, "45s [The lock"},
		"fixed and short":     {fixed(700 * time.Millisecond), fixed(0), false, "700ms [The lock"},
		"a minimum":           {atLeast, atLeast, false, "5s [The lock"},
		"a wrong factor":      {times(3), fixed(0), false, "1s [The lock of a dead holder lasted 3s when we asked for 1s, and 9s"},
		"a wrong unit":        {times(.001), times(.001), false, "and 10ms when we asked for 10s.] <nil>"},
		"too long":            {fixed(time.Hour), fixed(time.Hour), false, "needs a lease from 500ms to 10m"},
		"long in real time":   {fixed(time.Minute), fixed(time.Minute), true, "confirm with --ttl 1m0s"},
	} {
		plan := Search{Subject: stepping.Subject{TTL: time.Second, Clock: stepping.VirtualClock}}
		if c.realTime {
			plan.Subject.Clock = ""
		}
		plan.Runner = leasedLock{&plan.Subject, c.lease, c.expiry}
		notes, err := plan.Understand(t.Context(), func() error { return nil })
		if got := fmt.Sprint(plan.Subject.TTL, notes, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		if title := (&Report{Subject: plan.Subject}).Title(); strings.Contains(title, "no lease") != (name == "no end") {
			t.Errorf("%s: the title is %q", name, title)
		}
	}
}
