package tally

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/history"
	"lockchaos/versus/internal/plan"
)

// Run is one saved run.
type Run struct {
	History *history.History
	Verdict *checker.Verdict
	Dir     string // within the folder of the call
	Round   int
	// CutShort is set if the user has ended the run. It then promises no faults, and its lock is not stuck.
	CutShort bool
}

// counter counts one run.
type counter struct {
	Run
	r      *facts.Run
	lock   *facts.Lock
	faults []fault
}

// fault is one fault of the plan. Its facts are those of its first part.
type fault struct {
	*facts.Fault
	kind  *plan.Kind
	parts []*facts.Fault
}

// flaw returns the step that shows that the fault had no proven effect, or nil.
func (f fault) flaw() *history.Event {
	for _, p := range f.parts {
		if len(p.Bad) > 0 {
			return p.Bad[0]
		}
	}
	if f.Proved == nil {
		return f.Steps[len(f.Steps)-1]
	}
	return nil
}

// Count counts one run. A run that the machine disturbed counts like any other: its stalls are further pauses, and
// the ledger of the resource is true however late it was written.
func Count(run Run) (*Counts, error) {
	r, err := facts.New(run.History)
	if err != nil {
		return nil, err
	}
	holders, err := oracle.ConsultOn(r, oracle.PropertyWork, oracle.Limits{})
	if err != nil {
		return nil, err
	}
	c := &counter{Run: run, r: r, lock: &facts.Lock{Resource: &facts.Resource{Rules: &r.Rules}}, faults: faultsOf(r)}
	if len(r.Locks) > 0 {
		c.lock = r.Locks[0]
	}
	v := run.Verdict
	n := &Counts{
		Runs: 1, Added: int64(v.Counts.Writes), Value: v.Counts.Final, Lost: int64(c.lock.Resource.Missing()), Refused: v.Counts.Refused,
		Holders: holders.Porcupine, Data: oracle.AnswerUnknown, Faults: map[string]int{}, Plot: c.plot(),
	}
	if i := slices.IndexFunc(v.Oracles, func(o oracle.Report) bool { return o.Property == oracle.PropertyResource }); i >= 0 {
		n.Data = v.Oracles[i].Porcupine
	}
	if v.Disturbed != "" {
		n.Disturbed = 1
	}
	for _, f := range c.faults {
		if f.flaw() == nil {
			n.Faults[f.kind.Name]++
		}
	}
	c.countFindings(n)
	c.countIncidents(n)
	from, to, by := r.LongestOutage()
	n.Outage = Outage{to - from, c.kindOf(by)}
	stuck, starved := c.stuck()
	if !starved {
		n.Stuck, stuck = c.problem(stuck), ""
	}
	n.Gap = c.problem(cmp.Or(stuck, c.gap(n)))
	return n, nil
}

// faultsOf returns the faults of the plan, in the order of their first steps.
func faultsOf(r *facts.Run) (all []fault) {
	for _, f := range r.Faults {
		switch kind, main := plan.KindOf(f.Name, f.Steps[0].Fault.How); {
		case main:
			all = append(all, fault{f, kind, []*facts.Fault{f}})
		case kind != nil && len(all) > 0:
			all[len(all)-1].parts = append(all[len(all)-1].parts, f)
		}
	}
	return all
}

func (c *counter) kindOf(part *facts.Fault) string {
	if i := slices.IndexFunc(c.faults, func(f fault) bool { return slices.Contains(f.parts, part) }); i >= 0 {
		return c.faults[i].kind.Name
	}
	return ""
}

func (c *counter) problem(words string) *Problem {
	if words == "" {
		return nil
	}
	return &Problem{words, c.Dir}
}

func (c *counter) countFindings(n *Counts) {
	for _, f := range c.Verdict.Findings {
		switch {
		case checker.Damage(f.ID):
			n.Damage += f.Number()
			n.Wrong = cmp.Or(n.Wrong, c.problem(f.Words))
		case f.ID == checker.RefusedHolder:
			n.Rightful += f.Number()
		case f.ID == checker.TokenRegression:
			n.FallenTokens += f.Number()
		}
	}
	if n.Data == oracle.AnswerIllegal {
		n.Wrong = cmp.Or(n.Wrong, c.problem("the writes are not linearizable"))
	}
}

// givenUp returns the step at which the runner gave up the run, or nil.
func (c *counter) givenUp() *history.Event {
	if i := slices.IndexFunc(c.r.Faults, func(f *facts.Fault) bool { return f.ID == history.Deadline }); i >= 0 {
		return c.r.Faults[i].Steps[0]
	}
	return nil
}

// stuckLeases is the time without a grant that makes a lock stuck. A slow run may reach its deadline in a shorter
// outage. The runner gives up a run after twelve leases.
const stuckLeases = 9

// stuck says for how long nobody got the lock at the end of a run that was given up, or returns "". starved is set
// if a busy machine may be the reason: the timeouts of a library can then fail each acquire.
func (c *counter) stuck() (words string, starved bool) {
	end, grants := c.givenUp(), c.lock.Grants
	if end == nil || len(grants) == 0 || c.CutShort { // a lock that never worked is not set up
		return "", false
	}
	last := grants[len(grants)-1].Got()
	for _, e := range c.lock.Resource.Writes { // long work is no outage
		last = max(last, e.Call.T)
	}
	if end.T-last <= stuckLeases*c.History.Header.TTL {
		return "", false
	}
	words = fmt.Sprintf("nobody got the lock from %s on, until the run was given up %s later", Seconds(last), Seconds(end.T-last))
	if stalled := c.stalled(last, end.T); stalled > (end.T-last)/10 {
		return fmt.Sprintf("%s. The busy machine kept a process waiting for %s of that", words, Seconds(stalled)), true
	}
	return words, false
}

// gap says why a run proves less than it should, or returns "".
func (c *counter) gap(n *Counts) string {
	if i := slices.IndexFunc(c.History.Events, func(e history.Event) bool { return e.Kind == history.Shortage }); i >= 0 {
		return c.History.Events[i].Text
	}
	switch x := c.lock.Resource; {
	case n.Holders == oracle.AnswerUnknown || n.Data == oracle.AnswerUnknown:
		return "Porcupine gave up"
	case c.CutShort:
		return ""
	case n.Added == 0:
		return "the resource accepted no write: " + slices.Concat(c.Verdict.Reasons, []string{"nobody wrote"})[0]
	case x.Final == nil || len(x.Accepted) == 0:
		return "the log of the resource is missing"
	case x.Final.Value != x.Accepted[len(x.Accepted)-1].Event.Value && !x.Expires:
		return "the final value of the resource differs from its last write"
	}
	for _, f := range c.faults {
		switch e := f.flaw(); {
		case e == nil:
		case f.Heal != nil && e.Seq > f.Heal.Seq && f.Proved != nil:
			return fmt.Sprintf("a %s did not end as it should: %s", f.kind.Noun, e.Fault.Proof)
		case e.Fault.Step != history.FaultMissed:
			return fmt.Sprintf("a %s had no proven effect: %s", f.kind.Noun, cmp.Or(e.Fault.Proof, "nothing was observed"))
		case n.Stuck == nil: // a stuck lock has no holder to wait for
			return fmt.Sprintf("a %s had found no holder when the run was given up, at %s", f.kind.Noun, Seconds(e.T))
		}
	}
	return ""
}

// Seconds formats a time as "1.5 s".
func Seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
