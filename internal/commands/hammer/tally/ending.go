package tally

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file words why a run got stuck, or proves less than it should.

// stuckWords returns "" unless workers never got the lock again.
func (c *counter) stuckWords() string {
	s := c.progress.Stuck
	switch {
	case s == nil:
		return ""
	case s.Waiting != nil:
		return c.starvedWords(s)
	}
	return fmt.Sprintf("the lock stayed stuck: nobody could work%s. The last job ended at %s, and we waited %.0f s%s",
		c.onOnset(s.Onset), duration.Seconds(s.Since), (s.Until - s.Since).Seconds(), OnErrors(c.progress.Errors))
}

func (c *counter) starvedWords(s *trial.Standstill) string {
	const most = 5
	var workers, grants []string
	for _, w := range s.Waiting {
		workers = append(workers, w.Worker)
		if w.LastGrant > 0 {
			grants = append(grants, w.Worker+" at "+duration.Seconds(w.LastGrant))
		}
	}
	if grants == nil {
		return plural.List(workers, "and") + " never got the lock"
	}
	return fmt.Sprintf("%s never got the lock again%s. The run lasted %s. Last grants: %s%s", plural.List(workers, "and"), c.onOnset(s.Onset),
		duration.Seconds(s.Until), strings.Join(grants[:min(most, len(grants))], ", "), OnErrors(c.progress.Errors))
}

func (c *counter) onOnset(o trial.Onset) string {
	switch {
	case o.BeforeFaults:
		return ", although no fault had been injected"
	case c.Scenario.RandomFaults:
		return " after all random faults had ended"
	case o.AfterTrial == 0:
		return ""
	}
	return " after " + c.kindOf(o.AfterTrial).One()
}

// OnErrors returns sentences that follow another one, without the last full stop. It is "" without an error.
func OnErrors(all []trial.CommonError) (words string) {
	for _, e := range all {
		words += fmt.Sprintf(". %d of %s failed with %q", e.N, plural.Count(e.Of, e.Call), e.Text)
	}
	return words
}

// OnTooFewServers explains a lock with votes that nobody got. It takes the result of trial.TooFewServers.
func OnTooFewServers(servers []string, quorum int) string {
	if len(servers) == 0 {
		return ""
	}
	return fmt.Sprintf(". Only %s ever had its key, and it needs %d servers. Check that each of its clients has another address", plural.List(servers, "and"), quorum)
}

var plainGaps = map[trial.Why]string{
	trial.Undecided:    "Porcupine gave up",
	trial.NoLedger:     "the log of the resource is missing",
	trial.WrongFinal:   "the final value of the resource differs from its last write",
	trial.LockUnseen:   "no server ever showed the lock",
	trial.OtherServer:  "workers got the lock while its only server was down, so the lock is not on that server",
	trial.EarlyOverlap: "two workers had the lock before we saw any failover. To find out whether the lock is to blame, test it without --redis, with --faults none",
}

// gapWords returns "" for a run without a gap.
func (c *counter) gapWords() string {
	g := c.progress.Gap
	switch {
	case g == nil, g.Excused:
		return ""
	case g.Why == trial.MayBeStarved: // its words have the errors
		return c.onGap(g)
	}
	return c.onGap(g) + OnErrors(c.progress.Errors)
}

func (c *counter) onGap(g *trial.Gap) string {
	switch g.Why {
	case trial.Shortage:
		return g.Detail
	case trial.BusyMachine:
		return "the workers made no progress, but the busy machine kept a process waiting for " + duration.Seconds(g.Length)
	case trial.FailedFault:
		return "a fault of chaos failed, and no work followed: " + g.Detail
	case trial.FailedRepair:
		return fmt.Sprintf("%s did not end as it should: %s", c.kindOf(g.Trial).One(), cmp.Or(g.Detail, "nothing was observed"))
	case trial.GivenUp:
		return "the run was given up: " + g.Detail
	case trial.NeverServed:
		return plural.List(g.Names, "and") + " never got the lock, so the holders had too few competing workers"
	case trial.MayBeStarved:
		return c.starvedWords(g.Standstill) + ". That may be chance: use a longer --for"
	case trial.SlowRivals:
		return fmt.Sprintf("the lock was usually free for %s before a competing worker asked for it, which is too late to show an overlap", duration.Seconds(g.Length))
	case trial.LongWork:
		return c.onLongWork(g.Length)
	case trial.NoWrite:
		why := slices.Concat(c.Verdict.Reasons, []string{"nobody wrote"})[0]
		return "the resource accepted no write: " + why + OnTooFewServers(g.Names, g.Quorum)
	}
	return cmp.Or(plainGaps[g.Why], string(g.Why))
}

func (c *counter) onLongWork(ttl time.Duration) string {
	words := fmt.Sprintf("no worker wrote, because --work outlasted each lease of %s. Use a shorter --work, ", duration.Exact(ttl))
	if c.Scenario.Lock.System == locks.External {
		return words + "or a longer --ttl. If the lock renews itself, say so in your adapter: pass a function lost to the adapter library, or declare silent_loss for a block"
	}
	return words + "a longer --ttl, or a lock that renews its lease, such as single:watchdog=true"
}
