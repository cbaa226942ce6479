package sequence

import (
	"slices"
	"time"

	"lockchaos/checker/election"
)

// briefElection is Brief for an election. If room is short, the faults and the elections stay.
func (s story) briefElection(steps []Step, most int) []Step {
	kept := keep(steps, s.mattersInElection)
	least := time.Second
	for _, codes := range [][]string{{election.Leads, election.Follows, election.Stops, election.Ended, election.Awaits}, {election.Leads}} {
		if len(s.retimed(kept, least)) <= most {
			break
		}
		least = 3 * s.h.Header.TTL
		kept = keep(kept, func(steps []Step, i int) bool {
			step := steps[i]
			isMarked := step.Deviation || step.Here || step.Source != "" || i == len(steps)-1
			return isMarked || isTime(step) || slices.Contains(codes, s.event(step).Code)
		})
	}
	return within(s.retimed(kept, least), most)
}

// retimed takes the times between steps from their events, because the short ones between the dropped polls add up.
func (s story) retimed(steps []Step, least time.Duration) (timed []Step) {
	var before time.Duration
	leaseEnds := false
	for _, step := range steps {
		if isTime(step) {
			leaseEnds = leaseEnds || step.LeaseEnds
			continue
		}
		now := s.event(step).T
		if leaseEnds || now-before >= least {
			timed = append(timed, timeStep(now-before, leaseEnds))
		}
		timed = append(timed, step)
		before, leaseEnds = now, false
	}
	return timed
}

// mattersInElection leaves out the polls and renewals that change nothing: a command stays if it is the first of
// its kind since a fault, or if it leads to a new role.
func (s story) mattersInElection(steps []Step, i int) bool {
	step := steps[i]
	if step.Nodes == nil || step.Here || i == len(steps)-1 {
		return true
	}
	if s.isGreeting(steps, i) {
		return false
	}
	next := s.event(steps[i+1])
	if next.Host == step.Host && election.IsShown(&next) && next.Code != election.Stops {
		return true
	}
	for _, earlier := range slices.Backward(steps[:i]) {
		switch {
		case likeness(earlier) == likeness(step):
			return false
		case earlier.Deviation:
			return s.isDisturbed(step.Host)
		}
	}
	return false
}

func (s story) isDisturbed(host string) bool { return election.Read(s.h).Candidate(host).Disturbed }
