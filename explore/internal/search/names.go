package search

import (
	"cmp"

	"lockchaos/explore/internal/cause"
)

// A deviation changes the order of the hosts, and so it can trigger an unrelated bug much later. For example,
// the cause "orphan" can then show as "orphan-after-error", which is the name of another one. cause.Cause.Distant
// marks such a name. If the search also finds "orphan" for the same bug, both count as "orphan".

// rename changes the name of a cause if the report already has that cause under another name. The caller holds s.mu.
func (s *search) rename(c *cause.Cause) {
	switch {
	case c.Distant && s.report.hasPair(pair{c.Stem(), c.Bug.Name}):
		c.Name, c.Distant = c.Stem(), false
	case !s.report.hasPair(pairOf(*c)):
		alias := cmp.Or(s.aliases[pairOf(*c)], pairOf(*c))
		c.Name, c.Bug.Name = alias.cause, alias.bug
	}
}

// foldDistant merges each distant cause into the cause with its shorter name. rename misses these if the
// search found the shorter name later, or in another shard.
func (r *Report) foldDistant() {
	var rest []Case
	folds := func(c Case) bool { return c.Distant && c.stem() != c.pair() && r.hasPair(c.stem()) }
	for _, c := range r.Cases {
		if folds(c) {
			whole := &r.Cases[r.find(c.stem())]
			whole.Count += c.Count
			whole.Triggers = union(whole.Triggers, c.Triggers)
		}
	}
	for _, c := range r.Cases {
		if !folds(c) {
			rest = append(rest, c)
		}
	}
	r.Cases = rest
}

func (c Case) stem() pair { return pair{cause.Stem(c.Cause), c.Bug} }
