package cause

import (
	"slices"

	"lockchaos/checker"
	"lockchaos/checker/election"
	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/stepping"
)

// OfElection is Of and Explain for an election. A cause has the name of its finding, because each further name would
// cost a run that lasts until the bound.
func OfElection(r *stepping.Result, v *checker.Verdict, state *election.State) (all []Cause) {
	for i, b := range state.Breaches {
		f, trace := v.Findings[i], bug.Read(r)
		c := Cause{
			Name: f.ID, Finding: f.ID, Harm: electionHarm(b), At: f.At, Lasted: f.Lasted, Length: lengthUntil(r.History, f.At) + int(f.At.Seconds()),
			Breaches: []bug.Breach{trace.OfElection(b)}, Trigger: trace.ElectionTrigger(b.From, f.Lasted, state.Round),
		}
		c.Risk = c.Harm
		if r.Hit.Kind.Skews() {
			c = c.ofSkew()
		}
		if !slices.ContainsFunc(all, func(o Cause) bool { return o.Breaches[0].Is(c.Breaches[0].Identity) }) {
			all = append(all, c)
		}
	}
	return all
}

func electionHarm(b election.Breach) Harm {
	switch {
	case b.Kind == election.NoLeader, b.Kind == election.Abdication:
		return NoLeader
	case b.Kind == election.HangingStop, b.Kind == election.Crash:
		return Stops
	case b.Kind == election.StoppedLeader, b.Kind == election.FailingStop:
		return WrongAnswer
	case b.Kind != election.Trespass:
		return TwoLeaders
	case b.Harm == nil:
		return NotShown
	case b.Harm.Code == election.Follows:
		return Deposed
	}
	return TwoLeaders
}
