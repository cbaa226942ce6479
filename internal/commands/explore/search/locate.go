package search

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"lockchaos/internal/commands/explore/cause"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
)

// Chances is how often the schedule of a known bug may run until it shows that bug. The client of a user's lock may
// pause for a random time, as ioredis does before it connects again.
const Chances = 8

// Locate runs the best schedule of each bug again, and lets the hosts name the sender of each command. That run
// decides nothing. It replaces the saved one only if it shows the same bug with the same harm.
func (s Search) Locate(ctx context.Context, r *Report) {
	for _, group := range r.groups() {
		c := &r.Cases[r.find(group.Items[0].pair())]
		plain := Job{Job: stepping.Job{Schedule: c.Schedule, Phase: c.Phase, Trace: true}, Warm: c.Warm}
		marked := plain
		marked.Sources = true
		o, err := s.Runner.Run(ctx, marked)
		for runs := 1; runs < Chances && err == nil && o.conclusive() && o.Faults == nil; runs++ {
			o, err = s.Runner.Run(ctx, marked)
		}
		if err != nil || !o.conclusive() {
			continue
		}
		h, err := history.ReadAll(bytes.NewReader(o.History), c.Bug)
		if err != nil || !slices.ContainsFunc(h.Events, hasSource) {
			return // the host names no places
		}
		err = s.identify(ctx, plain, o)
		if sameTime := c.Lease == 0 && c.RealTime == (o.RealTime != ""); err == nil && sameTime {
			c.adoptSources(o, h.Events)
		}
	}
}

func hasSource(e history.Event) bool { return e.Source != "" }

func (c *Case) adoptSources(o *Outcome, events []history.Event) {
	wanted := c.stem()
	wanted.bug = cmp.Or(c.foldedKey, wanted.bug)
	i := slices.IndexFunc(o.Faults, func(f cause.Cause) bool { return pairOf(f).stem() == wanted && f.Harm == c.Harm })
	if i < 0 {
		return
	}
	shown := o.Faults[i]
	c.History, c.At, c.Facts = o.History, shown.At, shown.Bug.Facts
	c.Step, c.HarmEvent = shown.Bug.Note, shown.HarmEvent
	c.Unrepeated = false
	if c.Step != 0 {
		c.Source = events[c.Step-1].Source
	}
}
