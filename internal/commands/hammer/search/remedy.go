package search

import (
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/remedy"
	"lockchaos/internal/text/lists"
)

// This file finds the safeguards that prevent a failure. The search must find no way to break the changed column, and
// the run that broke the lock must then pass in the world of the test.

// lacking lists the safeguards that the column of a cell lacks, the cheapest first. A later one may replace an earlier one.
func (c *Cell) lacking() (all []remedy.Remedy) {
	rank := 0
	add := func(isMissing bool, r remedy.Remedy) {
		rank++
		r.Rank = rank
		if c.lock.System.Sentinels > 0 {
			r = r.OnSentinels()
		}
		if isMissing {
			all = append(all, r)
		}
	}
	l := c.lock
	s, client, replicas := l.Setup, l.Deployment.Lock, l.ReplicasEach()
	hasSentinels, delay := l.System.Sentinels > 0, l.SafeDelay()
	if hasSentinels { // it must also do for a longer down-after
		delay = max(delay, deployment.AboveLag+deployment.FailoverTime)
	}
	add(!s.NoEviction, remedy.NoEviction())
	if l.System.OneAddress { // a service starts its servers itself, and with one replica, a failover would stop all writes
		return all
	}
	add(client.Tries > 1, remedy.OneTry())
	add(client.SetNXOnExtend, remedy.NoSetOnExtend())
	add(hasSentinels && !s.PauseWrites, remedy.Handover())
	add(s.Persistence != cluster.PersistAlways, remedy.SyncEachWrite())
	add(s.RestartDelay < delay, remedy.RestartDelay(delay))
	add(hasSentinels && s.DownAfter < deployment.AboveLag, remedy.DownAfter(deployment.AboveLag))
	for n := 1; n <= replicas; n++ {
		// If it needs all replicas, a new master refuses each write. That only hides a lost lock till the old one is back.
		onlyHides := n == replicas && c.row.Fault != catalogue.Partition
		lacksMinimum := s.MinReplicas < n || s.MinReplicas == n && s.MaxLag > 1
		add(lacksMinimum && !onlyHides, remedy.MinReplicas(n, replicas))
		waitsAlways := client.WaitOnExtend && client.WaitChecked
		lacksWait := client.Wait < n || client.Wait == n && !waitsAlways
		add(hasSentinels && !l.External() && lacksWait, remedy.Wait(n, replicas))
	}
	return all
}

func (c *Cell) remedyOf(safeguards []remedy.Remedy) *tally.Hardening {
	r := &tally.Hardening{Safeguards: safeguards, Settings: c.lock.Fitting(remedy.Settings(safeguards)), Answer: checker.Unclear}
	r.Lines = lists.Map(safeguards, func(s remedy.Remedy) string { return s.Title })
	return r
}

// searchRemedy finds few safeguards with which no way breaks a cell. A whole search is slow, so it first drops each
// one that the ways found so far do not need. If the rest fails, that gives one more way. A plain column gets no
// remedy, because its hardened twin is the answer.
func (c *Cell) searchRemedy(simulate simulator, broken finding) (*tally.Hardening, error) {
	if !c.lock.Changed {
		return nil, nil
	}
	for known := [][]int{broken.Picks}; ; {
		needed, answer, err := c.needed(simulate, known)
		if err != nil {
			return nil, err
		}
		r := c.remedyOf(needed)
		if answer.Failed() {
			r.Answer = answer
			return r, nil
		}
		changed, err := c.lock.with(r.Settings)
		if err != nil {
			return nil, err
		}
		found, err := search(simulate, c.row, changed)
		if err != nil || !found.Answer.Failed() {
			r.Ways = found.Ways
			return r, err
		}
		if slices.ContainsFunc(known, func(picks []int) bool { return slices.Equal(picks, found.Picks) }) {
			return r, nil // the way does not repeat, so nothing is proved
		}
		known = slices.Insert(known, 0, found.Picks)
	}
}

// needed returns safeguards with which the ways pass, or else all safeguards and their failure.
func (c *Cell) needed(simulate simulator, ways [][]int) ([]remedy.Remedy, checker.Exclusion, error) {
	needed := c.lacking()
	answer, err := c.replay(simulate, needed, ways)
	if err != nil || answer.Failed() {
		return needed, answer, err
	}
	for i := range slices.Backward(needed) {
		fewer := slices.Delete(slices.Clone(needed), i, i+1)
		without, err := c.replay(simulate, fewer, ways)
		if err != nil {
			return nil, checker.Unclear, err
		}
		if without == checker.OneHolder || without == answer {
			needed, answer = fewer, without
		}
	}
	return needed, answer, nil
}

// replay simulates ways of a cell with safeguards, and returns the worst answer.
func (c *Cell) replay(simulate simulator, safeguards []remedy.Remedy, ways [][]int) (checker.Exclusion, error) {
	changed, err := c.lock.with(remedy.Settings(safeguards))
	if err != nil {
		return checker.Unclear, err
	}
	answer := checker.OneHolder
	for _, picks := range ways {
		found, err := simulate(worst(c.row, changed, &way{picks: picks}), experiment.DefaultSeed)
		if err != nil || found.Failed() {
			return found, err
		}
		if found == checker.Unclear {
			answer = checker.Unclear
		}
	}
	return answer, nil
}

// propose searches a remedy, and plans the run that proves it.
func (c *Cell) propose(simulate simulator, broken finding) (err error) {
	if c.Proposed, err = c.searchRemedy(simulate, broken); err != nil || c.Proposed == nil || c.Proposed.Ways == 0 {
		return err
	}
	return c.planProof(func(changed *lock) []*draft { return confirming(c.row, changed, broken.Picks) })
}

// proposeAll tries all safeguards together on a user's Redis that the simulation lacks.
func (c *Cell) proposeAll() error {
	if c.lock.Theirs == nil {
		return nil
	}
	c.Proposed = c.remedyOf(c.lacking())
	if c.Proposed.Safeguards == nil {
		return nil
	}
	return c.planProof(func(changed *lock) []*draft { return realWays(c.row, changed) })
}

func (c *Cell) planProof(ways func(changed *lock) []*draft) error {
	changed, err := c.lock.with(c.Proposed.Settings)
	if err != nil {
		return err
	}
	c.Proof = newCell(c.row, changed)
	c.Proposed.HoldsIf = c.Proof.HoldsIf
	return c.Proof.stage(ways(changed)...)
}
