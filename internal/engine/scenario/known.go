package scenario

import (
	"slices"

	"lockchaos/checker"
)

// insteadOf returns e as the known result of a lock, where a correct lock has another one.
func (e Expect) insteadOf(correct Expect) Expect {
	if e.Correct = correct.Correct; e.Correct == nil {
		e.Correct = &correct
	}
	return e
}

// KnownFaults returns the findings of a verdict that e accepts, although a correct lock does not have
// them. It leaves out their consequences.
func (e Expect) KnownFaults(v *checker.Verdict) []string {
	if e.Correct == nil {
		return nil
	}
	known := func(f checker.Finding) bool {
		_, wrong := e.Correct.Unexpected(f)
		_, surprising := e.Unexpected(f)
		return wrong && !surprising
	}
	var ids []string
	for _, f := range v.Findings {
		if known(f) && (f.Follows == 0 || !known(v.Findings[f.Follows-1])) && !slices.Contains(ids, f.ID) {
			ids = append(ids, f.ID)
		}
	}
	return ids
}
