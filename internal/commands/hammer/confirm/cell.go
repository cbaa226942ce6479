package confirm

import (
	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/search"
	"lockchaos/internal/commands/hammer/tally"
)

// cell knows the runs of one case.
type cell struct {
	*search.Cell
	runs     []*run
	decisive *search.Attempt // the attempt that broke the lock, or else the first
	witness  *cell           // a weak guard runs in that cell first, and here only if it held there; may be nil
	proof    *cell           // see search.Cell.Proof
}

func newCell(planned *search.Cell, guards []tally.Guard) *cell {
	c := &cell{Cell: planned}
	for _, a := range c.Attempts {
		for _, g := range guards {
			if s := a.ScenarioOf(g.Name); s != nil {
				c.runs = append(c.runs, &run{scenario: s, attempt: a, guard: g})
			}
		}
	}
	if c.Proof != nil {
		c.proof = newCell(c.Proof, guards[:1])
	}
	return c
}

// count counts the case anew from the tries of its runs. Only the runs with the lock alone answer for the lock.
func (c *cell) count() {
	c.Restart()
	c.decisive = c.Attempts[0]
	for _, r := range c.runs {
		if x := r.best(); r.guard.IsNone() && x != nil && (x.Doubt == "" || x.Answer.Failed() && !x.IsDisturbed) {
			c.Ways.Real++
		}
		for _, x := range r.tries {
			c.TokensFell = c.TokensFell || x.TokensFell && !x.IsDisturbed
			if r.guard.IsNone() && c.CountViolation(x) {
				c.decisive = r.attempt
			}
		}
	}
	if c.Answer.Failed() || c.Simulated.Failed() {
		c.Ways.Way, c.Ways.Only = c.decisive.Words, c.decisive.Condition
	}
	answered := true
	for _, r := range c.runs {
		if c.needs(r) && !c.isSpare(r) && !c.CountData(r.guard, r.best()) && r == c.runs[0] {
			answered = false
		}
	}
	if !answered && !c.Answer.Failed() {
		c.Answer = checker.Unclear
	}
	if c.Answer != checker.OneHolder {
		c.Discarded = ""
	}
}

// needs reports whether the cell needs a run. A guard has nothing to prevent where the lock holds.
func (c *cell) needs(r *run) bool {
	switch {
	case c.isSpare(r):
		return r.guard.IsNone() && c.Answer == checker.OneHolder
	case r.guard.IsNone():
		return true
	case r.guard.Weak && c.witness != nil && c.witness.refutes(r.guard.Name):
		return false
	}
	return c.Answer.Failed() && (!r.guard.Tokens || c.Lock.Fenced)
}

// refutes reports whether the cell has shown wrong data behind a guard, or may still do so.
func (c *cell) refutes(guard string) bool {
	d, ran := c.Data[guard]
	return c.Answer.Failed() && (!ran || d.Damage > 0)
}

// isSpare reports whether a run belongs to a further way. It runs once, and counts only if it has an answer.
func (c *cell) isSpare(r *run) bool { return r.attempt != c.decisive }

// countProof gives a failed cell its remedy, with the answer of the proof.
func (c *cell) countProof() {
	if c.Proposed == nil || !c.Failed() {
		return
	}
	r := *c.Proposed
	switch {
	case r.Safeguards == nil && c.Answer.Failed(): // the lock has each safeguard
		r.Answer = c.Answer
	case c.proof == nil:
	case c.proof.Answer.Failed() && r.Ways > 0: // real servers contradict the search, and further safeguards might help
		r.Page = c.proof.Page
	default:
		r.Answer, r.Page = c.proof.Answer, c.proof.Page
	}
	c.Remedy = &r
}
