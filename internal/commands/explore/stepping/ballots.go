package stepping

import (
	"fmt"
	"slices"
)

// ballots are the situations of an election. handOverToEach ends each of them.
var ballots = []struct {
	name string
	play func(*ballot)
}{
	{Contention, (*ballot).contention},
	{"dead-leader", (*ballot).deadLeader},
	{"follower-stops", (*ballot).followerStops},
	{"tie", (*ballot).tie},
	{"long-term", (*ballot).longTerm},
}

func electionSituations() (all []situation) {
	for _, b := range ballots {
		all = append(all, situation{name: b.name})
	}
	return all
}

// ballotPrograms has a leader, a follower, a host that joins after a fault, and one that is left as a last rival.
func (p *play) ballotPrograms() (callers, error) {
	hosts := 4
	switch {
	case !p.can.Election:
		return callers{}, fmt.Errorf("%w: it is a lock, but this test case is that of an election", ErrHost)
	case p.route.Situation == Survey:
		hosts = 2
	case p.subject.Round == 0:
		hosts = 1
	case !slices.Contains(p.Situations, p.route.Situation):
		return callers{}, fmt.Errorf("%w: an election has no test program %q", ErrHost, p.route.Situation)
	}
	return callers{programs: slices.Repeat([][]act{jobs}, hosts)}, nil
}

// offering says which commands get deviations. Each kind of command needs them in one situation only.
type offering int

const (
	noCommands offering = iota
	allCommands
	newCommands // of a shape that no host has sent in this job
	onlyRaces
)

func (b *ballot) contention() {
	b.offering = allCommands
	leader, follower := b.electFirst()
	b.atRest(leader, "leads")
	b.atRest(follower, "follows")
	b.settle()
	b.offering = newCommands
	b.stop(b.leader())
	b.await(b.isCalm)
}

func (b *ballot) deadLeader() {
	leader, _ := b.electFirst()
	b.offering = newCommands
	b.killCandidate(leader)
	b.await(b.isCalm)
}

func (b *ballot) followerStops() {
	_, follower := b.electFirst()
	b.stop(follower)
	b.await(b.isCalm)
	b.joinNext()
	b.pass(b.round)
}

func (b *ballot) tie() {
	b.offering = onlyRaces
	b.joinNext()
	b.within(b.round, func() bool { return b.candidates[0].started })
	b.joinNext()
	b.await(b.isCalm)
	b.offering = noCommands
	b.pass(b.round)
}

func (b *ballot) longTerm() {
	b.electFirst()
	b.pass(10 * b.round)
}

// electFirst lets one host lead and one follow for a round. It ends just after a renewal, which is the worst
// moment for a fault: the lease is at its longest, and the leader will not look again for a while.
func (b *ballot) electFirst() (leader, follower *candidate) {
	leader, follower = b.candidates[0], b.candidates[1]
	b.join(leader)
	b.await(func() bool { return leader.Leads() || follower.Joined != nil })
	b.pass(b.round / 37) // their timers should not end together
	b.join(follower)
	b.pass(b.round)
	b.awaitCommand(leader)
	return leader, follower
}

func (b *ballot) awaitCommand(c *candidate) {
	since := b.elapsed()
	b.within(b.round, func() bool { return c.activeAt > since || !c.Leads() })
}

// leader returns the leader, or else any candidate.
func (b *ballot) leader() *candidate {
	return b.candidates[max(0, slices.IndexFunc(b.candidates, (*candidate).Leads))]
}

// isCalm reports whether all faults and stops are over, and one candidate leads if any is left.
func (b *ballot) isCalm() bool {
	isStarting := func(c *candidate) bool { return c.Runs() && !c.started }
	hasFault := len(b.hindrances) > 0 || b.standby.lag != nil
	return !hasFault && len(b.state.Limits()) == 0 && len(b.state.Leaders()) <= 1 && !slices.ContainsFunc(b.candidates, isStarting)
}

// settle waits for a calm that has outlasted all leases from before the last fault. A leader that a fault has touched
// must also keep a sound rival out for a round, because it may have lost its lease or its renewals.
func (b *ballot) settle() {
	for tested := map[*candidate]bool{}; !b.isOver(); {
		b.await(func() bool { return b.isCalm() && b.elapsed() >= b.state.CalmSince+b.round })
		leader := b.leader()
		if !leader.Leads() || !leader.Disturbed || tested[leader] {
			return
		}
		tested[leader] = true
		if !slices.ContainsFunc(b.candidates, func(c *candidate) bool { return c.Runs() && !c.Disturbed }) {
			b.joinNext()
		}
		b.pass(b.round)
	}
}

// handOverToEach stops one leader after the other, so each candidate must win in its turn.
func (b *ballot) handOverToEach() {
	b.offering = noCommands
	for b.settle(); !b.isOver() && b.leader().Leads(); b.settle() {
		b.stop(b.leader())
	}
	b.pass(b.round) // a stopped campaign may still take the free lease
	b.await(b.isCalm)
}
