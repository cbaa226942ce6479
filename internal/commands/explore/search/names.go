package search

import (
	"cmp"
	"slices"

	"lockchaos/internal/commands/explore/bug"
	"lockchaos/internal/commands/explore/cause"
)

// A deviation changes the order of the hosts, and so it can trigger an unrelated bug much later. For example,
// the cause "orphan" can then show as "orphan-after-error", which is the name of another one. cause.Cause.Distant
// marks such a name. If the search also finds "orphan" for the same bug, both count as "orphan".

// rename changes the name of a cause if the report already has that cause under another name. The caller holds s.mu.
func (s *search) rename(c *cause.Cause) {
	switch {
	case c.Distant && s.report.hasPair(pairOf(*c).stem()):
		c.Name, c.Distant = c.Stem(), false
	case !s.report.hasPair(pairOf(*c)):
		if i := s.report.find(s.aliases[pairOf(*c)]); i >= 0 {
			c.Name, c.Bug.Identity = s.report.Cases[i].Cause, s.report.Cases[i].Identity()
		}
	}
}

// foldDistant merges each distant cause into the cause with its shorter name. rename misses these if the
// search found the shorter name later, or in another shard.
func (r *Report) foldDistant() {
	folds := func(c Case) bool { return c.Distant && c.stem() != c.pair() && r.hasPair(c.stem()) }
	for _, c := range r.Cases {
		if folds(c) {
			r.Cases[r.find(c.stem())].absorb(c)
		}
	}
	r.Cases = slices.DeleteFunc(slices.Clone(r.Cases), folds)
}

// absorb adds the schedules, the triggers and the advice of another case.
func (c *Case) absorb(other Case) {
	c.Count += other.Count
	c.Triggers = union(c.Triggers, other.Triggers)
	c.MoreToDo = union(c.MoreToDo, other.MoreToDo)
}

// isPartOf reports whether c shows the bug of o under another name.
func (c Case) isPartOf(o Case) bool { return c.sight().Follows(o.sight(), cause.SameSearch) }

// sight returns what a case has kept of its cause.
func (c Case) sight() cause.Cause {
	return cause.Cause{
		Name: c.Cause, Finding: c.Finding, Harm: c.Harm, Trigger: c.Trigger,
		Bug: bug.Breach{Identity: c.Identity(), Note: c.Step, Test: c.Test, OwnerUnseen: c.OwnerUnseen, LikelyKey: c.LikelyKey},
	}
}

// foldSecondNames moves each case to the bug of which it is a part.
func (r *Report) foldSecondNames() {
	found := r.Faults()
	r.Cases = slices.DeleteFunc(r.Cases, func(c Case) bool { return slices.ContainsFunc(found, c.isPartOf) })
	for _, c := range found {
		i := slices.IndexFunc(found, c.isPartOf)
		if i < 0 {
			continue
		}
		c.foldedKey = c.Key
		c.Bug, c.Key, c.Shrunk = found[i].Bug, found[i].Key, false
		c.ToDo, c.MoreToDo = found[i].ToDo, nil
		if same := r.find(c.pair()); same >= 0 {
			r.Cases[same].absorb(c)
		} else {
			r.Cases = append(r.Cases, c)
		}
	}
}

func (c Case) stem() pair { return c.pair().stem() }

// settleNames gives each bug one name of its own, and lets each accepted name stand for one bug. A name can fit
// several, as del-ignores-owner fits an acquire and a release.
func (r *Report) settleNames() {
	found := r.Faults()
	for i := range r.Cases {
		c := &r.Cases[i]
		if c.Key == "" {
			continue
		}
		isHeir := func(name string) bool { return heirOf(name, found) == c.Key }
		c.Accepted = slices.Contains(r.Accept, c.Cause) || slices.ContainsFunc(r.Accept, isHeir) || slices.ContainsFunc(r.Accept, c.Identity().ShowsAs)
		for _, o := range found {
			if o.Key == c.Key {
				c.Bug = min(c.Bug, o.Bug)
			}
		}
		if !isHeir(c.Bug) {
			c.Bug = c.Key
		}
	}
}

// heirOf returns the key of the bug for which a name stands, or "".
func heirOf(name string, found []Case) string {
	fitting := slices.DeleteFunc(slices.Clone(found), func(c Case) bool { return !c.Identity().AnswersTo(name) })
	if len(fitting) == 0 {
		return ""
	}
	return slices.MinFunc(fitting, func(a, b Case) int {
		return cmp.Or(lastIf(a.Bug != name, b.Bug != name), lastIf(!a.Identity().Owns(name), !b.Identity().Owns(name)), cmp.Compare(a.Key, b.Key))
	}).Key
}
