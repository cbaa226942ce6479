package results

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"lockchaos/checker"
)

// Trust says whether other runs of the batch support the verdict of a run.
type Trust struct {
	// Control is the worst outcome of the control: the same run without its faults. It is absent if
	// there is no control.
	Control checker.Outcome `json:"control,omitempty"`
	// Canary is the outcome of the run that must be violated. Only suites have a canary.
	Canary checker.Outcome `json:"canary,omitempty"`
	// CanaryDoubt is the entry of Doubts about the canary. It is absent if the canary was found.
	CanaryDoubt string `json:"canary_doubt,omitempty"`
	// Missing describes planned runs that do not exist, because shards are missing or the batch was
	// interrupted. It is absent if all runs exist.
	Missing string `json:"missing,omitempty"`
	// Doubts lists the reasons not to trust the verdict.
	Doubts []string `json:"doubts,omitempty"`
}

// Incomplete marks all runs of a batch as untrusted because some planned runs are missing.
func Incomplete(as []*Assessment, words string) {
	for _, a := range as {
		a.Trust = &Trust{Missing: words, Doubts: []string{words}}
	}
}

// failed is the outcome of a run that failed, which may have no verdict.
const failed checker.Outcome = "error"

// outcome returns the outcome of a run, or failed.
func (a *Assessment) outcome() checker.Outcome {
	if a.Verdict == nil || a.Error != "" {
		return failed
	}
	return a.Verdict.Outcome
}

// Trusted reports whether there is no reason to doubt this run.
func (a *Assessment) Trusted() bool { return a.Trust == nil || len(a.Trust.Doubts) == 0 }

// Doubted reports whether there is a reason to doubt this run other than missing runs.
func (a *Assessment) Doubted() bool {
	return a.Trust != nil && slices.ContainsFunc(a.Trust.Doubts, func(d string) bool { return d != a.Trust.Missing })
}

// AssessTrust sets the trust of all runs of a batch:
//
// - If a control is not as expected, the other runs of its scenario are untrusted.
// - If the canary is not violated, all runs are untrusted.
// - If as does not contain the canary, earlier doubts about the canary remain.
// - If as does not contain the control of a run, earlier doubts about that control remain.
func AssessTrust(as []*Assessment) {
	controls := map[string][]*Assessment{}
	var canary *Assessment
	for _, a := range NotReplaced(as) {
		if a.Control {
			controls[a.Scenario] = append(controls[a.Scenario], a)
		}
		if a.Canary {
			canary = a
		}
	}
	for _, a := range as {
		var control []*Assessment
		if !a.Control {
			control = controls[a.Scenario]
		}
		if canary == nil && control == nil {
			continue
		}
		t := &Trust{}
		if a.Trust != nil {
			*t = *a.Trust
			t.Doubts = slices.DeleteFunc(slices.Clone(t.Doubts), func(doubt string) bool {
				switch doubt {
				case t.Missing: // keep it: the existing runs cannot show whether planned runs are missing
					return false
				case t.CanaryDoubt:
					return canary != nil
				}
				return control != nil
			})
		}
		if control != nil {
			doubtControl(t, control)
		}
		if canary != nil {
			doubtCanary(t, canary)
		}
		a.Trust = t
	}
}

func doubtControl(t *Trust, control []*Assessment) {
	worst := slices.MaxFunc(control, func(a, b *Assessment) int { return rank(a) - rank(b) })
	t.Control = worst.outcome()
	switch {
	case worst.AsExpected:
	case worst.Lock != "" && t.Control == checker.Violated: // the same words for all scenarios, so that a report prints them once
		t.Doubts = append(t.Doubts, "the lock also fails without any fault, so these runs say nothing about the faults")
	default:
		t.Doubts = append(t.Doubts, fmt.Sprintf(
			"the control of %s (the same run without faults) is not as expected: %s; so the results of its other runs may not come from their faults (if the lock fails without any fault, set control: none)",
			worst.Scenario, reasonOf(worst)))
	}
}

// rank returns the rank of a control's result. The worst result has the highest rank.
func rank(a *Assessment) int {
	if a.AsExpected {
		return -1
	}
	return slices.Index([]checker.Outcome{checker.Safe, checker.Inconclusive, failed, checker.Violated}, a.outcome())
}

func reasonOf(a *Assessment) string {
	if a.Error != "" {
		return "it failed: " + a.Error
	}
	if len(a.Differences) > 0 {
		return a.Differences[0].Text
	}
	return string(a.outcome())
}

func doubtCanary(t *Trust, canary *Assessment) {
	t.Canary = canary.outcome()
	switch {
	case t.Canary != checker.Violated:
		t.CanaryDoubt = fmt.Sprintf("the canary %s is a self-test that must show a violation, but %s, so the suite proves nothing", canary.Key, outcomeWords(canary))
	case !canary.Verdict.FoundByBoth():
		t.CanaryDoubt = fmt.Sprintf("the canary %s shows a violation, but our checker and Porcupine do not agree on it, so the suite proves nothing", canary.Key)
	default:
		t.CanaryDoubt = ""
		return
	}
	t.Doubts = append(t.Doubts, t.CanaryDoubt)
}

func outcomeWords(a *Assessment) string {
	if a.Error != "" {
		return "it failed: " + a.Error
	}
	return "it is " + string(a.outcome())
}

// SaveVerdict writes the verdict of a run into its directory.
func (a *Assessment) SaveVerdict() error {
	if a.Dir == "" || a.Verdict == nil || a.Kept {
		return nil
	}
	if err := Save(a.Dir, VerdictFile, a); err != nil {
		return fmt.Errorf("save the verdict: %w", err)
	}
	return nil
}

// SaveTrust sets the trust of all runs of a batch, and saves their verdicts.
func SaveTrust(as []*Assessment) error {
	AssessTrust(as)
	var all error
	for _, a := range as {
		if a.Trust != nil {
			all = errors.Join(all, a.SaveVerdict())
		}
	}
	return all
}

// SaveTrustByBatch does the same as SaveTrust for runs of several batches.
func SaveTrustByBatch(as []*Assessment) error {
	byDir := map[string][]*Assessment{}
	for _, a := range as {
		if dir := a.batch(); dir != "" { // a history outside a run directory has no batch
			byDir[dir] = append(byDir[dir], a)
		}
	}
	var all error
	for _, dir := range slices.Sorted(maps.Keys(byDir)) {
		all = errors.Join(all, SaveTrust(byDir[dir]))
	}
	return all
}

// batch returns the directory of the batch of a run, or "" if it is unknown.
func (a *Assessment) batch() string {
	if a.Dir == "" {
		return ""
	}
	dir, err := filepath.Abs(a.Dir)
	if err != nil {
		return ""
	}
	return filepath.Dir(filepath.Dir(filepath.Dir(dir)))
}
