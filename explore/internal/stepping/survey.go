package stepping

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/history"
	"lockchaos/internal/election"
)

// Survey is the situation that measures an election before its search. It is not judged.
const Survey = "survey"

// Habits is the result of a Survey.
type Habits struct {
	// Trouble says why the election cannot be searched.
	Trouble string
	// Round is the time in which a follower surely replaces a dead leader, and the leader renews.
	Round time.Duration
	// Lease is the expiry of the key. It is 0 unless the key tells the leader.
	Lease time.Duration
	// OtherKeys is as in Baseline.
	OtherKeys []string
}

// The limits of a survey. In real time, they are shorter by the factor surveyHaste.
const (
	surveyStart    = 3 * time.Minute
	surveyTakeover = 15 * time.Minute
	surveyHaste    = 10
)

func (b *ballot) survey() {
	start, takeover := surveyStart, surveyTakeover
	if b.subject.InRealTime() {
		start, takeover = start/surveyHaste, takeover/surveyHaste
	}
	leader, follower := b.candidates[0], b.candidates[1]
	b.join(leader)
	b.within(start, func() bool { return leader.started && leader.Leads() || leader.dead })
	if !leader.started || !leader.Leads() || b.steps == 0 {
		b.Habits.Trouble = b.whyNoLeader(leader)
		return
	}
	b.join(follower)
	b.within(start, func() bool { return len(b.pauses(leader)) > 2 && len(b.pauses(follower)) > 2 })
	renewal := slices.Max(append(b.pauses(leader), 0))
	b.round = max(b.round, renewal)
	b.awaitCommand(leader)
	b.Habits.Lease = b.leaseOf(leader, follower)
	b.killCandidate(leader)
	died, steps := b.elapsed(), b.steps
	b.within(takeover, func() bool { return follower.Leads() || b.steps > steps+maxBallotSteps/5 })
	lasted := cmp.Or(b.Habits.Lease, b.subject.TTL)
	if follower.Leads() && follower.Elected.T >= died {
		lasted = b.elapsed() - died
	}
	b.Habits.OtherKeys = b.otherKeys()
	onlyCleansUp := lasted < b.Habits.Lease/2
	tookKey := slices.ContainsFunc(b.History.Events, func(e history.Event) bool { return e.T > died && e.Change != nil && e.Change.How == history.ChangeSet })
	if onlyCleansUp || follower.Leads() && follower.Elected.T >= died && !tookKey {
		b.Habits.Lease = 0
	}
	b.Habits.Round = max(max(lasted, b.Habits.Lease)+slices.Max(append(b.pauses(follower), 0)), renewal)
	b.Habits.Trouble = b.Untested
	switch {
	case b.Busy:
		b.Habits.Trouble = b.Doubt
	case !follower.started && b.Untested == "":
		b.Habits.Trouble = b.whyNoLeader(follower)
	case follower.dead:
		b.Habits.Trouble = cmp.Or(b.Untested, "a follower exits without any fault, so it is no candidate: test it as a lock")
	}
}

// pauses returns the times between the tries of a candidate.
func (b *ballot) pauses(c *candidate) (all []time.Duration) {
	last := c.startedAt
	for _, s := range b.Steps {
		if s.Host != c.name {
			continue
		}
		if s.SentAt-last >= election.Instant/2 {
			all = append(all, s.SentAt-last)
		}
		last = s.SentAt
	}
	return all
}

// leaseOf returns the longest expiry that the leader has set. It is 0 if a follower also writes that key.
func (b *ballot) leaseOf(leader, follower *candidate) (lease time.Duration) {
	for _, s := range b.Steps {
		for _, e := range b.History.Events[s.After:s.UpTo] {
			switch {
			case e.Kind != history.Record || e.Change.How == history.ChangeExpire:
			case s.Host == leader.name:
				lease = max(lease, e.Change.Until-e.T)
			case !follower.Leads():
				return 0
			}
		}
	}
	return lease
}

func (b *ballot) whyNoLeader(c *candidate) string {
	waited := election.Seconds(b.elapsed())
	switch {
	case b.Untested != "":
		return b.Untested
	case c.lastError != "":
		return "its campaign fails without any fault: " + c.lastError
	case !c.started:
		return "the function that makes its election did not return within " + waited + ": pass a call that blocks as run"
	case b.steps == 0:
		return "its campaign sent no command within " + waited + ": start it, and connect to the address that the kit names"
	}
	why := "its only candidate did not say within " + waited + " that it leads: pass leads to the kit, or call elected"
	for _, e := range slices.Backward(b.History.Events) {
		if e.Code == history.CodeCommand {
			return why + ". Its last command was " + e.Text
		}
	}
	return why
}
