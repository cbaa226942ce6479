package tally

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/internal/commands/hammer/plan"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/plural"
)

// This file reads one try or one incident from its saved run, as the evidence of a cell.

// Exhibit shows one try or one incident.
type Exhibit struct {
	Run, Story string
	Timeline   Timeline
	// Faults says how each fault was made and proved. Bands has their times if they were random.
	Faults []string
	Bands  []Band
	// Try has the numbers of a try without two holders, or is nil. Downtime is when its jobs were late.
	Try      *Tries
	Downtime Downtime
	// Calls and Property are those of oracle.Clash.
	Calls    []oracle.HolderCall
	Property string
}

// Record is a saved run with its incidents.
type Record struct {
	*analyser
	incidents []*conflict
	method    int // of its result
}

// Open reads a run from the folder of the call. It returns nil if the run is gone or damaged.
func (r *Result) Open(dir, run string) *Record {
	if dir == "" || !filepath.IsLocal(run) {
		return nil
	}
	saved, err := results.OpenRun(filepath.Join(dir, run))
	if err != nil {
		return nil
	}
	h, err := saved.History()
	if err != nil {
		return nil
	}
	s, err := scenario.LoadSaved(filepath.Join(saved.Dir, results.ScenarioFile))
	if err != nil {
		return nil
	}
	x := RunOf(h, s)
	x.Dir = run
	if r.Method > 3 || !r.IsRandom() { // 0.9.0 judged a random round again
		x.Verdict = saved.Verdict
	}
	c, err := newAnalyser(x)
	if err != nil {
		return nil
	}
	if !c.isRandom {
		c.moveBareMajorities()
	}
	return &Record{c, c.incidents(), r.Method}
}

// Incident returns the incident of a kind that began at a time, or nil. r may be nil.
func (r *Record) Incident(kind string, at time.Duration) *Exhibit {
	if r == nil {
		return nil
	}
	i := slices.IndexFunc(r.incidents, func(x *conflict) bool { return x.kind.Name == kind && x.from == at })
	if i < 0 {
		return nil
	}
	x := r.incidents[i]
	e := &Exhibit{Run: r.Dir, Story: r.story(x), Timeline: r.timeline(x)}
	if x.rival != nil {
		e.Story += r.onVotes(x.first, x.rival)
		e.Calls, e.Property = oracle.Clash(r.r, r.lock, x.rival)
	}
	if x.fault != nil {
		e.Faults = r.proofs(x.fault)
	}
	if r.isRandom {
		r.addRandomFaults(e, period{From: x.from, To: x.to})
	}
	return e
}

// onVotes says which servers gave each of some holders a lock that needs a majority. Each sentence begins with a space.
func (r *Record) onVotes(holders ...*facts.Grant) (words string) {
	for _, g := range holders {
		var nodes []string
		for _, t := range g.Tenures {
			nodes = append(nodes, t.Node)
		}
		slices.Sort(nodes)
		if nodes != nil && r.r.Quorum() > 1 {
			words += fmt.Sprintf(" %s had the lock from %s.", g.Host, plural.List(slices.Compact(nodes), "and"))
		}
	}
	return words
}

func (r *Record) addRandomFaults(e *Exhibit, p period) {
	const most = 6
	near := r.faultsBetween(p.From-r.ttl(), p.To)
	shown := near[:min(most, len(near))]
	for _, f := range slices.Backward(shown) {
		band := r.band(f)
		band.Kind = nounOf(f.parts[0])
		e.Bands = append(e.Bands, band)
	}
	e.Faults = r.proofs(shown...)
	if len(near) > most {
		e.Faults = append(e.Faults, fmt.Sprintf("The run has %s around that time.", plural.Count(len(near)-most, "earlier fault")))
	}
}

// Try returns the worst try with a result, or nil. r may be nil.
func (r *Record) Try(like Try) (e *Exhibit) {
	if r == nil {
		return nil
	}
	if r.isRandom {
		return r.stuckFence()
	}
	for f, end := range r.tries {
		t, late := r.try(f, end)
		fits := t.Try == like || isReleasedAs(t.Try, like, r.method)
		if fits && (e == nil || t.isWorse(*e.Try)) {
			e = r.exhibitOf(f, t, late)
		}
	}
	return e
}

// stuckFence shows the leases before a fence was first stuck among random faults. It returns nil if none was.
func (r *Record) stuckFence() *Exhibit {
	if len(r.stuckFences) == 0 {
		return nil
	}
	at := r.stuckFences[0].T
	shown := period{From: max(0, at-3*r.ttl()), To: at}
	e := &Exhibit{Run: r.Dir, Story: "Random faults hit the servers of the lock.", Timeline: r.timelineOf(shown)}
	r.addRandomFaults(e, shown)
	return e
}

func (r *Record) exhibitOf(f *fault, t Tries, late period) *Exhibit {
	e := &Exhibit{Run: r.Dir, Faults: r.proofs(f), Try: &t, Downtime: Downtime{t.Work, late.From, late.To}}
	if f.strike().Start == nil {
		return e
	}
	band := r.band(f)
	shown := period{From: band.From, To: max(band.To, late.To)}
	g := f.holder(r.lock.Grants)
	if g != nil {
		e.Story = r.storyOfTry(f, g) + r.onVotes(g)
		shown = period{From: max(min(shown.From, g.Got()), shown.From-r.ttl()), To: max(shown.To, r.holds[g.Index].EndT)}
	}
	e.Timeline = r.timelineOf(shown)
	e.Timeline.Fault = &band
	return e
}

func (r *Record) storyOfTry(f *fault, holder *facts.Grant) string {
	words := fmt.Sprintf("%s after %s had got the lock.", r.struckServer(f), holder.Host)
	if f.kind.OfHolder {
		words = fmt.Sprintf("The fault hit %s while it had the lock.", holder.Host)
	}
	rivals := r.rivalsIn(period{From: f.strike().Start.T, To: r.holds[holder.Index].EndT}, holder.Host)
	if len(rivals) > 0 && !f.broke {
		words += fmt.Sprintf(" Other workers asked %s during the rest of that hold, and none got the lock before it ended.", plural.Count(len(rivals), "time"))
	}
	return words
}

// ExampleOf returns the incident that stands for a cause or a kind of fault, or nil.
func (l *Lock) ExampleOf(k *plan.Kind) *Incident {
	x, e := l.Example(k.Name), l.Evidence(k.Name)
	if x == nil || e.Fewest == nil {
		return x
	}
	return &Incident{Kind: k.Name, Run: e.Run, At: e.From, Story: e.Story}
}
