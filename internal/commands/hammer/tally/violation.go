package tally

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/redact"
)

// Incident is all that went wrong around one fault, however many holders it has hit. Without a fault, it is all
// that went wrong around one holder.
type Incident struct {
	Kind string `json:"kind"`
	// Cause is as in checker.Incident. Results of 0.10.0 and earlier have none.
	Cause string `json:"cause,omitempty"`
	Round int    `json:"round"`
	Run   string `json:"run"`
	// At is the grant of its first holder, and Until the end of its last hold.
	At    time.Duration `json:"at"`
	Until time.Duration `json:"until,omitempty"`
	// Rivals counts the grants that began while another worker had the lock. Lost is as in Harm.
	Rivals int   `json:"rivals"`
	Lost   int64 `json:"lost"`
	evidence.Exhibit
}

// The kinds of incident that no fault of the plan explains.
var (
	NoFault = &catalogue.Fault{
		Name: checker.NoFault, Title: "both leases were valid", Noun: "overlap without a fault",
		About: "No server had failed, and the servers gave the lock to two workers.",
	}
	FalseClaim = &catalogue.Fault{
		Name: checker.CauseFalseClaim, Title: "a client claimed too much", Noun: "false claim",
		About: "A client reported a lease that no server had granted.",
	}
	Overrun = &catalogue.Fault{
		Name: checker.CauseOverrun, Title: "the work outlasted the lease", Noun: "overrun",
		About: "A worker used the data after its lease had ended, and no fault had delayed it.",
	}
	Stall = &catalogue.Fault{
		Name: checker.CauseStall, Title: "this machine stalled", Noun: "stall of this machine",
		About: "The machine that ran the test stalled a holder until its lease had ended, or a master until it had been replaced.",
	}
)

// Unplanned returns the kinds of violation that no injected fault explains, in the order of the table.
func Unplanned() []*catalogue.Fault {
	return []*catalogue.Fault{NoFault, Unseen, FalseClaim, Overrun, Stall, Unexplained}
}

// KindNamed returns a kind of incident. A later release may have saved a kind that this one lacks.
func KindNamed(name string) *catalogue.Fault {
	if k := plan.Find(name); k != nil {
		return k
	}
	others := slices.Concat(Unplanned(), Causes(), []*catalogue.Fault{Failover})
	return cmp.Or(lists.Find(others, func(k *catalogue.Fault) bool { return k.Name == name }), &catalogue.Fault{Name: name, Title: name, Noun: name})
}

// violation has the checker's incidents of one trial or of one unplanned failover, or else one incident. Its Incident is
// the first with a loss, or else the first, with the times, the rivals and the loss of all.
type violation struct {
	checker.Incident
	kind *catalogue.Fault
}

// violations returns those of the run in their order. Random faults overlap, so their rows are the causes.
func (c *counter) violations() (all []*violation) {
	type event struct {
		trial   int
		masters string // of a failover without a fault
	}
	known := map[event]*violation{}
	for _, found := range c.Verdict.Incidents {
		kind, key := KindNamed(found.Unplanned), event{}
		switch {
		case c.Scenario.RandomFaults:
			kind = KindNamed(found.Cause)
		case found.Trial != 0:
			kind, key.trial = c.kindOf(found.Trial), found.Trial
		}
		if kind == Stall {
			key.masters = strings.Join(slices.Sorted(slices.Values(found.Masters)), " ")
		}
		x := known[key]
		if x == nil || key == (event{}) {
			known[key] = &violation{found, kind}
			all = append(all, known[key])
			continue
		}
		sum := x.Incident
		if x.Lost <= 0 && found.Lost > 0 {
			x.Incident = found
		}
		x.At, x.Until = sum.At, max(sum.Until, found.Until)
		x.Rivals, x.Lost = sum.Rivals+found.Rivals, sum.Lost+found.Lost
	}
	return all
}

// countViolations sums up those of each kind, and draws those that a row may keep.
func (c *counter) countViolations() {
	n := c.counts
	for _, x := range c.violations() {
		kind := x.kind.Name
		n.Incidents[kind] = Harm{n.Incidents[kind].N + 1, n.Incidents[kind].Lost + x.Lost}
		if x.TwoHolders() {
			n.TwoHolders++
		}
		example := Incident{Kind: kind, Cause: x.Cause, Round: c.Round, Run: c.Dir, At: x.At, Until: x.Until, Rivals: x.Rivals, Lost: x.Lost}
		if n.wants(example) {
			example.Exhibit = c.Evidence.OfIncident(x.Incident)
			n.Examples = append(n.Examples, example)
		}
	}
}

// Confirmed returns an incident of a lock in which Porcupine confirms two holders, or nil. Two valid leases come first.
func (l *Lock) Confirmed() (best *Incident) {
	for _, row := range l.Rows {
		for i, x := range row.Examples {
			if x.Clash != nil && (best == nil || !best.Clash.IsOfLeases() && x.Clash.IsOfLeases()) {
				best = &row.Examples[i]
			}
		}
	}
	return best
}

// SavePicture saves Porcupine's picture, with the Confirmed incident of each lock that has one.
func (r *Result) SavePicture(dir string) error {
	var all []evidence.Shown
	for _, l := range r.Locks() {
		if x := l.Confirmed(); x != nil {
			all = append(all, evidence.Shown{Clash: x.Clash, Title: redact.Value(l.Name) + ": " + KindNamed(x.Kind).Title})
		}
	}
	if all == nil {
		return nil
	}
	err := evidence.SavePicture(dir, all)
	r.HasPicture, r.Picture = err == nil, evidence.Picture
	return err
}
