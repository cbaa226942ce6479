package results

import (
	"slices"

	"lockchaos/checker"
)

// Summary is the result of one call of chaos run.
type Summary struct {
	Version int    `json:"version"`
	Suite   string `json:"suite,omitempty"`
	World   string `json:"world"`
	// Shard is set if the result covers only one shard of a call. Merged is set if the result was
	// merged from shards.
	Shard  *Shard  `json:"shard,omitempty"`
	Merged *Merged `json:"merged,omitempty"`
	// ExitCode is the worst exit code of all runs.
	ExitCode int `json:"exit_code"`
	// Canary is the result of the run that must be violated. Only suites have a canary.
	Canary *CanaryResult `json:"canary,omitempty"`
	// Controls has one entry for each scenario. It summarises the runs without faults.
	Controls []ControlResult `json:"controls,omitempty"`
	// LeftOut lists the scenarios that this world does not support.
	LeftOut []string `json:"left_out,omitempty"`
	// Doubts lists reasons not to trust some or all of the runs.
	Doubts []string `json:"doubts,omitempty"`
	// Replaced is the number of tries that were repeated because the machine disturbed them.
	Replaced int           `json:"replaced,omitempty"`
	Runs     []*Assessment `json:"runs"`
}

// SummaryVersion is the version of the summary's format.
const SummaryVersion = 2

// CanaryResult is the result of the canary, the run that must be violated.
type CanaryResult struct {
	Key
	Outcome checker.Outcome `json:"outcome"`
	// Found is set if both oracles found the same violation.
	Found bool `json:"found"`
}

// ControlResult is the combined result of all controls of a scenario.
type ControlResult struct {
	Scenario   string          `json:"scenario"`
	Guard      string          `json:"guard"`
	Trials     int             `json:"trials"`
	AsExpected int             `json:"as_expected"`
	Outcome    checker.Outcome `json:"outcome"` // the worst outcome of all controls
}

// Summarise returns the summary of a batch. Call SaveTrust before it.
func Summarise(suite, world string, leftOut []string, as []*Assessment) *Summary {
	s := &Summary{Version: SummaryVersion, Suite: suite, World: world, LeftOut: leftOut, Doubts: Doubts(as), Runs: as}
	index := map[string]int{}
	worst := map[string]*Assessment{}
	for _, a := range as {
		s.ExitCode = Worse(s.ExitCode, a.ExitCode())
		if a.Replaced {
			s.Replaced++
			continue
		}
		if a.Canary {
			s.Canary = &CanaryResult{a.Key, a.outcome(), a.outcome() == checker.Violated && a.Verdict.FoundByBoth()}
		}
		if !a.Control {
			continue
		}
		i, ok := index[a.Scenario]
		if !ok {
			i = len(s.Controls)
			index[a.Scenario] = i
			s.Controls = append(s.Controls, ControlResult{Scenario: a.Scenario, Guard: a.Guard})
		}
		c := &s.Controls[i]
		c.Trials++
		if a.AsExpected {
			c.AsExpected++
		}
		if w := worst[a.Scenario]; w == nil || rank(a) > rank(w) {
			worst[a.Scenario], c.Outcome = a, a.outcome()
		}
	}
	return s
}

// Doubts lists the doubts about all runs, each once.
func Doubts(as []*Assessment) []string {
	var all []string
	for _, a := range as {
		if a.Trust == nil {
			continue
		}
		for _, d := range a.Trust.Doubts {
			if !slices.Contains(all, d) {
				all = append(all, d)
			}
		}
	}
	return all
}
