package app

import (
	"encoding/json"

	"lockchaos/internal/commands/app/verdict"
)

// UnmarshalJSON implements json.Unmarshaler. Releases up to 0.12.0 had only the experiment Overlap.
func (c *Comparison) UnmarshalJSON(text []byte) error {
	type plain Comparison
	if err := json.Unmarshal(text, (*plain)(c)); err != nil {
		return err
	}
	if c.Faults == nil {
		c.Faults, c.Untested = []verdict.Experiment{verdict.Overlap}, []verdict.Experiment{verdict.LostReply, verdict.Kill}
		if c.Verdict == NoAnswer {
			c.Inconclusive = c.Faults
		}
	}
	return nil
}
