package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
)

// Outage is a time in which a new job would be late, as the mean of the workers. Words also names its fault.
type Outage struct {
	Length time.Duration `json:"length"`
	Words  string        `json:"words"`
	// Steps has its faults, its start and its end. A verdict of 0.12.0 or earlier has none.
	Steps chain.Chain `json:"steps,omitempty"`
}

// longestOutage returns the value of Verdict.Outage. first has the outages of the first lock.
func longestOutage(r *facts.Run, first *outage.Meter) *Outage {
	h := r.History.Header
	if h.Unseen { // chaos holds back the calls of such a run
		return nil
	}
	meter, longest := first, first.Longest()
	for _, l := range r.Locks[min(1, len(r.Locks)):] {
		other := outage.New(r, l, true)
		if o := other.Longest(); o.Lost > longest.Lost {
			meter, longest = other, o
		}
	}
	if longest.Lost == 0 || longest.Lost < tolerance.LeastOutage(h.TTL) {
		return nil
	}
	words := fmt.Sprintf("jobs were delayed for %s, from %s on, ", duration.Seconds(longest.Lost), duration.Seconds(longest.From))
	faults := faultsOfOutage(r, longest.Period)
	s := &steps{r: r, chain: meter.Steps(longest, longest.Lost, "")}
	s.blame(faults...)
	if faults != nil {
		s.add(r.PromotionSteps(facts.Period{From: faults[0].Start.T, To: longest.To})...)
	}
	return &Outage{longest.Lost, words + faultOfOutage(cmp.Or(faults...)), s.done()}
}

// faultsOfOutage returns the faults that acted while jobs were late, the longest first. If none did, it returns the last
// one that can have left a lease behind.
func faultsOfOutage(r *facts.Run, late facts.Period) (acting []*facts.Fault) {
	const most = 3
	share := func(f *facts.Fault) time.Duration {
		return facts.Period{From: f.Start.T, To: r.TimeOf(f.FeltUntil(r))}.Within(late).Length()
	}
	var last *facts.Fault
	for _, f := range r.Faults {
		switch {
		case f.Start == nil || f.Name == history.Deadline || f.Start.T > late.To:
		case f.Hinders() && share(f) > late.Length()/5:
			acting = append(acting, f)
		case r.TimeOf(f.FeltUntil(r))+r.History.Header.TTL >= late.From-tolerance.Grace && (last == nil || f.Start.T < late.From && (f.Hinders() || !last.Hinders())):
			last = f
		}
	}
	if acting == nil {
		return lists.NonZero(last)
	}
	slices.SortStableFunc(acting, func(a, b *facts.Fault) int { return cmp.Compare(share(b), share(a)) })
	return acting[:min(most, len(acting))]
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
