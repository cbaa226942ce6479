package report

import (
	"fmt"
	"slices"

	"lockchaos/checker"
	"lockchaos/internal/text/lists"
)

// This file says that a run is safe without any work during a fault. A lock that nobody gets damages no data.

// idleFault returns the first lasting fault of a safe run during which workers asked for the lock, and none got it.
// It returns nil if there is none, or if the run has a worse problem.
func (t *RunSummary) idleFault() *checker.FaultOps {
	if t.Verdict == nil || t.Mark != string(checker.Safe) || t.wedged() {
		return nil
	}
	i := slices.IndexFunc(t.Verdict.Faults, func(f checker.FaultOps) bool { return f.Lasts && f.During.Attempts > 0 && f.During.Grants == 0 })
	if i < 0 {
		return nil
	}
	return &t.Verdict.Faults[i]
}

// Idleness says during which fault a safe run did no work, or returns "".
func (t *RunSummary) Idleness() string {
	f := t.idleFault()
	if f == nil {
		return ""
	}
	return fmt.Sprintf("no work was done during the fault %s (%s), in which 0 of %s got the lock", f.ID, f.Name, count(f.During.Attempts, "attempt"))
}

// idleness counts the safe runs without work during a fault. It returns the end of a sentence, or "". Those of the
// catalogue are no news.
func (d *Digest) idleness() string {
	n := lists.Count(d.Runs, func(t *RunSummary) bool { return !t.Replaced && t.idleFault() != nil })
	if n == 0 || d.selfTest() {
		return ""
	}
	return "; in " + count(n, "safe run") + ", no work was done during a fault"
}
