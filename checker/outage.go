package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/text/duration"
)

// Outage is a time in which hosts asked for the lock, and nobody got it. Words also names its fault.
type Outage struct {
	Length time.Duration `json:"length"`
	Words  string        `json:"words"`
}

// longOutage returns the value of Verdict.Outage. A lost release blocks every lock for one lease, so a long
// outage lasts for more than two.
func longOutage(r *facts.Run) *Outage {
	least := max(r.Tolerance.Wedge, time.Second)
	mayHaveOne := func(l *facts.Lock) bool { return longWithoutGrant(l, r.End().T, least) }
	if r.History.Header.Stepped || !slices.ContainsFunc(r.Locks, mayHaveOne) {
		return nil
	}
	from, to, by := r.LongestOutage()
	if to-from <= least {
		return nil
	}
	words := fmt.Sprintf("nobody got the lock for %s, from %s on", duration.Seconds(to-from), duration.Seconds(from))
	return &Outage{to - from, words + ", " + faultOfOutage(by)}
}

func faultOfOutage(f *facts.Fault) string {
	if f == nil {
		return "while no fault was active"
	}
	what := f.Name
	if n := len(f.Targets); n > 0 && n <= 3 {
		what += " of " + strings.Join(f.Targets, ", ")
	}
	return fmt.Sprintf("with the fault %s (%s)", f.ID, what)
}
