package stepping

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"time"

	"lockchaos/checker/election"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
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
	// InSession is set if the leader keeps a lock or a transaction in its session.
	InSession bool
	// OtherKeys is as in Baseline.
	OtherKeys []string
}

// The limits of a survey. In real time, they are shorter by the factor surveyHaste.
const (
	surveyStart    = 3 * time.Minute
	surveyTakeover = 15 * time.Minute
	surveyHaste    = 10
)

func (b *ballot) surveyLimit(limit time.Duration) time.Duration {
	if b.subject.InRealTime() {
		return limit / surveyHaste
	}
	return limit
}

func (b *ballot) survey() {
	leader, follower := b.candidates[0], b.candidates[1]
	b.join(leader)
	b.within(b.surveyLimit(surveyStart), func() bool { return leader.started && leader.Leads() || leader.dead })
	if !leader.started || !leader.Leads() || b.steps == 0 {
		b.Habits.Trouble = b.whyNoLeader(leader)
		return
	}
	b.join(follower)
	b.within(b.surveyLimit(surveyStart), func() bool { return len(b.pauses(leader)) > 2 && len(b.pauses(follower)) > 2 })
	renewal := cmp.Or(b.longestPause(leader), b.subject.TTL/2)
	b.round = max(b.round, renewal)
	b.awaitCommand(leader)
	b.Habits.Lease, b.Habits.OtherKeys = b.leaseOf(leader, follower), b.otherKeys()
	b.eachSession(leader.actor, func(_ *connection, s Session) { b.Habits.InSession = b.Habits.InSession || s.Keeps() })
	takeover := b.timeTakeover(leader, follower)
	b.Habits.Round = max(takeover+b.longestPause(follower), renewal)
	b.Habits.Trouble = b.troubleWith(follower)
}

// timeTakeover kills the leader, and returns how long its lease lasts. It drops the lease of a key that has no part in that.
func (b *ballot) timeTakeover(leader, follower *candidate) time.Duration {
	b.killCandidate(leader)
	died, steps := b.elapsed(), b.steps
	b.within(b.surveyLimit(surveyTakeover), func() bool { return follower.Leads() || b.steps > steps+maxBallotSteps/5 })
	if !follower.Leads() || follower.Elected.T < died { // the search will show the reason
		return cmp.Or(b.Habits.Lease, b.subject.TTL)
	}
	lasted := b.elapsed() - died
	takesKey := func(e history.Event) bool { return e.T > died && e.Change != nil && e.Change.How == history.ChangeSet }
	onlyCleansUp := lasted < b.Habits.Lease/2
	if onlyCleansUp || !slices.ContainsFunc(b.History.Events, takesKey) {
		b.Habits.Lease = 0
	}
	return max(lasted, b.Habits.Lease)
}

func (b *ballot) troubleWith(follower *candidate) string {
	switch {
	case b.Busy:
		return b.Doubt
	case b.Untested != "":
		return b.Untested
	case !follower.started:
		return b.whyNoLeader(follower)
	case follower.dead:
		return "a follower exits without any fault, so it is no candidate: test it as a lock"
	case b.state.LongestOverlap.Lasted > tolerance.Instant && b.isNamedAfterMachine(follower):
		return "two candidates lead, and both go by the name of this machine: give each the id that the adapter library passes"
	}
	return ""
}

// isNamedAfterMachine finds an identity that differs in production, but not here.
func (b *ballot) isNamedAfterMachine(c *candidate) bool {
	machine, err := os.Hostname()
	if err != nil {
		return false
	}
	alone := regexp.MustCompile(`(^|[^\w:.-])` + regexp.QuoteMeta(machine) + `($|[^\w:.-])`)
	return slices.ContainsFunc(b.Steps, func(s *Step) bool { return s.Host == c.name && alone.MatchString(s.Text) })
}

func (b *ballot) longestPause(c *candidate) time.Duration { return slices.Max(append(b.pauses(c), 0)) }

// pauses returns the times between the tries of a candidate.
func (b *ballot) pauses(c *candidate) (all []time.Duration) {
	last := c.startedAt
	for _, s := range b.Steps {
		if s.Host != c.name || s.Asked {
			continue
		}
		if s.SentAt-last >= tolerance.Instant/2 {
			all = append(all, s.SentAt-last)
		}
		last = s.SentAt
	}
	return all
}

// leaseOf returns the first expiry that the leader has set. It is 0 if a follower also writes that key.
func (b *ballot) leaseOf(leader, follower *candidate) (lease time.Duration) {
	for _, s := range b.Steps {
		for _, e := range b.History.Events[s.After:s.UpTo] {
			switch {
			case e.Kind != history.Record || e.Change.How == history.ChangeExpire:
			case s.Host == leader.name:
				lease = cmp.Or(lease, max(e.Change.Until-e.T, 0))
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
		return "its campaign sent no command within " + waited + ": start it, and connect to the address that the adapter library passes"
	}
	why := "its only candidate did not say within " + waited + " that it leads: pass leads to the adapter library, or call elected"
	for _, e := range slices.Backward(b.History.Events) {
		if e.Code == history.CodeCommand {
			return why + ". Its last command was " + e.Text
		}
	}
	return why
}
