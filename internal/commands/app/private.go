package app

import (
	"cmp"
	"slices"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/redact"
)

// This file removes the application's data from a result that leaves the machine.

// ForFailureFile returns the result with only one of its stops. Of the data, it keeps only the values that differ there.
func (c *Comparison) ForFailureFile(damage Stop) *Comparison {
	public := c.withoutOutput()
	damage.Outputs, damage.Differences = nil, slices.Clone(damage.Differences)
	for i, d := range damage.Differences {
		if d.What == verdict.CheckTable { // it quotes the error of --check
			damage.Differences[i].Overlapped = redact.Message(d.Overlapped)
		}
		if d.Column != "" { // the key of a row may be an e-mail address
			damage.Differences[i].What, damage.Differences[i].Column = keyPattern(d.Column), keyPattern(d.Column)
		}
	}
	public.Stops, public.Faults, public.Inconclusive = []Stop{damage}, []verdict.Experiment{damage.Fault}, nil
	public.Untested = slices.DeleteFunc(slices.Clone(c.Untested), func(e verdict.Experiment) bool { return e == damage.Fault })
	return public
}

// ForUpload returns the result without any value of the data.
func (c *Comparison) ForUpload() *Comparison {
	public := c.withoutOutput()
	public.Stops = lists.Map(c.Stops, Stop.withoutValues)
	return public
}

// withoutOutput drops the notes, which name rows, and the keys and owners of the holds.
func (c *Comparison) withoutOutput() *Comparison {
	public := *c
	public.Notes, public.Locks = nil, slices.Clone(c.Locks)
	for i := range public.Locks {
		public.Locks[i].Use.Closest = nil
	}
	return &public
}

// withoutValues keeps only the names of the columns that differ.
func (s Stop) withoutValues() Stop {
	s.Outputs = nil
	s.Differences = lists.Distinct(lists.Map(s.Differences, func(d verdict.Difference) verdict.Difference {
		column := keyPattern(d.Column)
		return verdict.Difference{What: cmp.Or(column, redact.Mark), Column: column, Serial: redact.Mark, Overlapped: redact.Mark}
	}))
	return s
}
