package search

import (
	"cmp"
	"slices"

	"lockchaos/explore/internal/cause"
)

// A bug that needs no fault can also show long after one, because each deviation changes the order of the
// hosts. A name with that deviation would blame the lock for another bug. So a distant cause counts for its
// stem, if the search has that too.

// rename gives a cause the name under which the report has it. The caller holds s.mu.
func (s *search) rename(c *cause.Cause) {
	switch {
	case c.Distant && s.report.has(Case{Cause: c.Stem()}):
		c.Name, c.Distant = c.Stem(), false
	case !s.report.has(Case{Cause: c.Name}):
		c.Name = cmp.Or(s.aliases[c.Name], c.Name)
	}
}

// foldDistant joins the distant causes to their stems, which showed later or in another shard.
func (r *Report) foldDistant() {
	var folded []string
	for _, c := range r.Cases {
		stem := cause.Cause{Name: c.Cause}.Stem()
		i := slices.IndexFunc(r.Cases, func(o Case) bool { return o.Cause == stem })
		if c.Distant && i >= 0 && stem != c.Cause {
			r.Cases[i].Count += c.Count
			folded = append(folded, c.Cause)
		}
	}
	r.Cases = slices.DeleteFunc(r.Cases, func(c Case) bool { return slices.Contains(folded, c.Cause) })
}
