package result

// This file gives the values that earlier releases have saved today's form.

// migrate knows the words by which releases up to 35e96a05 marked the weak guard.
func (g *Guard) migrate() {
	g.Weak = g.Weak || g.Words == "a fence on writes only" || g.Words == "the textbook fence on writes"
}

// migrate derives the need of a condition up to 35e96a05. Its Short was the need, or a TTL.
func (c *Condition) migrate() {
	if c == nil || c.Needs != nil {
		return
	}
	c.Needs = []Need{OtherTimes}
	if need := Need(c.Short); need == Race || need == Overload {
		c.Needs = []Need{need}
	}
}
