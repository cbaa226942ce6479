package search

import (
	"cmp"
	"slices"

	"lockchaos/explore/internal/cause"
)

// A deviation changes the order of the hosts, and so it can trigger an unrelated bug much later. For example,
// the bug "orphan" can then show as "orphan-after-error", which is the name of another bug. cause.Cause.Distant
// marks such a name. If the search also finds "orphan", both count as "orphan".

// rename changes the name of a cause if the report already has that cause under another name. The caller holds s.mu.
func (s *search) rename(c *cause.Cause) {
	switch {
	case c.Distant && s.report.has(Case{Cause: c.Stem()}):
		c.Name, c.Distant = c.Stem(), false
	case !s.report.has(Case{Cause: c.Name}):
		c.Name = cmp.Or(s.aliases[c.Name], c.Name)
	}
}

// foldDistant merges each distant cause into the cause with its shorter name. rename misses these if the
// search found the shorter name later, or in another shard.
func (r *Report) foldDistant() {
	var folded []string
	for _, c := range r.Cases {
		stem := cause.Stem(c.Cause)
		i := slices.IndexFunc(r.Cases, func(o Case) bool { return o.Cause == stem })
		if c.Distant && i >= 0 && stem != c.Cause {
			r.Cases[i].Count += c.Count
			folded = append(folded, c.Cause)
		}
	}
	r.Cases = slices.DeleteFunc(r.Cases, func(c Case) bool { return slices.Contains(folded, c.Cause) })
}
