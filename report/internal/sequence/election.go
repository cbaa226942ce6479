package sequence

import (
	"slices"

	"lockchaos/internal/election"
)

// briefElection is Brief for an election. If room is short, the faults and the elections stay.
func (s story) briefElection(steps []Step, most int) []Step {
	kept := keep(steps, s.mattersInElection)
	for _, codes := range [][]string{{election.Leads, election.Follows, election.Stops, election.Ended, election.Awaits}, {election.Leads}} {
		if len(kept) <= most {
			break
		}
		kept = keep(kept, func(steps []Step, i int) bool {
			step := steps[i]
			isMarked := step.Deviation || step.Here || step.Source != "" || i == len(steps)-1
			isLater := slices.ContainsFunc(steps[:i], func(o Step) bool { return o.Deviation || s.event(o).Code == election.Stops })
			return isMarked || isTime(step) && isLater || slices.Contains(codes, s.event(step).Code)
		})
	}
	return within(kept, most)
}

// mattersInElection leaves out the polls and renewals that change nothing: a command stays if it is the first of
// its kind since a fault, or if it leads to a new role.
func (s story) mattersInElection(steps []Step, i int) bool {
	step := steps[i]
	if step.Nodes == nil || step.Here || i == len(steps)-1 {
		return true
	}
	next := s.event(steps[i+1])
	if next.Host == step.Host && election.IsShown(&next) && next.Code != election.Stops {
		return true
	}
	likeness := func(x Step) string { return x.Host + longNumbers.ReplaceAllString(x.Words+x.Reply, "") }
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
