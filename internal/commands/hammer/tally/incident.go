package tally

import (
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/commands/hammer/plan"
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
	Exhibit
}

// The kinds of incident that no fault of the plan explains.
var (
	NoFault = &plan.Kind{
		Name: "none", Row: "both leases were valid", Noun: "overlap without a fault",
		About: "No server had failed, and the servers gave the lock to two workers.",
	}
	FalseClaim = &plan.Kind{
		Name: checker.CauseFalseClaim, Row: "a client claimed too much", Noun: "false claim",
		About: "A client told its worker of a lease that no server had given.",
	}
	Overrun = &plan.Kind{
		Name: checker.CauseOverrun, Row: "the work outlasted the lease", Noun: "overrun",
		About: "A worker used the data after its lease had ended, and no fault had delayed it.",
	}
	Stall = &plan.Kind{
		Name: checker.CauseStall, Row: "this machine stalled", Noun: "stall of this machine",
		About: "This machine kept a holder waiting past its lease, or a master past its failover.",
	}
)

// Unplanned returns the kinds of incident without a fault, in the order of an answer.
func Unplanned() []*plan.Kind {
	return []*plan.Kind{NoFault, Unseen, FalseClaim, Overrun, Stall, Unexplained}
}

// KindNamed returns a kind of incident. A later release may have saved a kind that this one lacks.
func KindNamed(name string) *plan.Kind {
	for _, k := range slices.Concat(plan.Kinds(), Unplanned(), Causes(), []*plan.Kind{Failover, plan.Random}) {
		if k.Name == name {
			return k
		}
	}
	return &plan.Kind{Name: name, Row: name, Noun: name}
}

// One puts "a" or "an" before the noun of a kind.
func One(noun string) string {
	if strings.IndexAny(noun, "aeiou") == 0 {
		return "an " + noun
	}
	return "a " + noun
}

// conflict has the checker's incidents of one try or of one unplanned failover, or else one incident.
type conflict struct {
	checker.Incident // the first with a loss, or else the first; its Rivals and Lost are those of all
	kind             *plan.Kind
	fault            *fault       // nil without a try
	first, rival     *facts.Grant // rival is nil without an overlap
	from, to         time.Duration
}

// incidents returns all of the run in their order, and marks each fault that broke the lock.
func (c *analyser) incidents() []*conflict {
	all := c.conflicts()
	for _, x := range all {
		if x.fault != nil && x.fault.tookEffect() {
			x.fault.broke = true
		}
	}
	return all
}

func (c *analyser) conflicts() (all []*conflict) {
	type event struct {
		try     *fault
		masters string // of a failover without a fault
	}
	known := map[event]*conflict{}
	for _, found := range c.Verdict.Incidents {
		kind, f := c.kindOf(found)
		key := event{try: f}
		if kind == Stall {
			key.masters = strings.Join(slices.Sorted(slices.Values(found.Masters)), " ")
		}
		x := known[key]
		if x == nil || key == (event{}) {
			x = &conflict{kind: kind, fault: f, from: found.At}
			known[key], all = x, append(all, x)
		}
		rivals, lost := x.Rivals+found.Rivals, x.Lost+found.Lost
		if x.first == nil || x.Lost <= 0 && found.Lost > 0 {
			x.Incident, x.first = found, c.r.ByGrant[found.Grants[0]]
			if found.TwoHolders() {
				x.rival = c.r.ByGrant[found.Grants[1]]
			}
		}
		x.Rivals, x.Lost, x.to = rivals, lost, max(x.to, found.Until)
	}
	return all
}

// kindOf returns the row in which an incident counts, and its try if it has one. Random faults overlap, so their rows
// are the causes.
func (c *analyser) kindOf(x checker.Incident) (*plan.Kind, *fault) {
	f, cause := c.tryWith(x.Fault), KindNamed(x.Cause)
	keepsMaster := f == nil || slices.Contains([]*plan.Kind{plan.Delay, plan.ClockJump, plan.MinorityClock}, f.kind)
	switch {
	case c.isRandom:
		return cause, nil
	case x.Masters != nil && keepsMaster && x.Cause != checker.CauseOverrun:
		return Stall, nil
	case f != nil:
		return f.kind, f
	case cause == FalseClaim, cause == Overrun, cause == Stall, !x.TwoHolders():
		return cause, nil
	case c.isOnUsersServer():
		return Unseen, nil
	}
	return NoFault, nil
}

// tryWith returns the try that has a fault of the scenario, or nil.
func (c *analyser) tryWith(id string) *fault {
	for _, f := range c.faults {
		if slices.ContainsFunc(f.parts, func(p *facts.Fault) bool { return p.ID == id }) {
			return f
		}
	}
	return nil
}

// countIncidents sums up the incidents of each kind, and tells those that a row may keep.
func (c *analyser) countIncidents(n *Counts) {
	for _, x := range c.incidents() {
		kind := x.kind.Name
		n.Incidents[kind] = Harm{n.Incidents[kind].N + 1, n.Incidents[kind].Lost + x.Lost}
		if x.TwoHolders() {
			n.TwoHolders++
		}
		isCounted := x.fault != nil && x.fault.broke && x.fault.seeksTwoHolders()
		if isCounted {
			n.Broken[kind]++
		}
		if isCounted && c.isHindered(x.fault) {
			n.HinderedBroken[kind]++
		}
		if x.kind == NoFault {
			c.addTwoLeases(n, x)
		}
		if n.Journal != nil && x.rival != nil {
			n.Journal.Overlaps = keep(n.Journal, n.Journal.Overlaps, Overlap{Span{x.rival.Got(), x.to - x.rival.Got()}, x.Rivals, x.Lost})
		}
		incident := Incident{Kind: kind, Cause: x.Cause, Round: c.Round, Run: c.Dir, At: x.from, Until: x.to, Rivals: x.Rivals, Lost: x.Lost}
		if n.wants(incident) {
			incident.Exhibit = c.exhibitOfIncident(x)
			n.Examples = append(n.Examples, incident)
		}
	}
}
