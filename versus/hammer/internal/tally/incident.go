package tally

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/history"
	"lockchaos/versus/internal/plan"
)

// Incident is all that went wrong around one fault, however many holders it has hit. Without a fault, it is all
// that went wrong around one slow holder.
type Incident struct {
	Kind  string        `json:"kind"`
	Round int           `json:"round"`
	Run   string        `json:"run"`
	At    time.Duration `json:"at"`
	Story string        `json:"story"`
	// Rivals counts the grants that began while another worker still worked as a holder. Lost is as in Harm.
	Rivals   int      `json:"rivals"`
	Lost     int64    `json:"lost"`
	Timeline Timeline `json:"timeline"`
}

// clash is an incident while it is collected.
type clash struct {
	fault    *fault // nil if there is none
	pair            // that of the first wrong write, or else the first
	from, to time.Duration
	rivals   map[int]bool
	wrong    *facts.Entry // the first write that made the data wrong
	lost     int64
}

// pair has two holders that worked at once. For a wrong write without an overlap, it has only slow.
type pair struct{ slow, rival *facts.Interval }

// part is the part that a grant has in a clash.
type part struct {
	in *clash
	pair
}

// countIncidents sums up the incidents of each kind, and tells those that a row may keep.
func (c *counter) countIncidents(n *Counts) {
	working := c.r.Working(c.lock)
	all, byGrant := c.clashes(working)
	all = c.addWrongWrites(all, byGrant, working)
	slices.SortStableFunc(all, func(a, b *clash) int { return cmp.Compare(a.from, b.from) })
	sums := map[string]Harm{}
	for _, x := range all {
		incident := Incident{Kind: NoFault, Round: c.Round, Run: c.Dir, At: x.from, Rivals: len(x.rivals), Lost: x.lost}
		if x.fault != nil {
			incident.Kind = x.fault.kind.Name
		}
		sums[incident.Kind] = Harm{sums[incident.Kind].N + 1, sums[incident.Kind].Lost + x.lost}
		if x.rival != nil {
			n.TwoHolders++
		}
		if n.examplesOf(incident.Kind) < maxExamples || n.isNews(incident) {
			incident.Story, incident.Timeline = c.story(x), c.timeline(x, working)
			n.Examples = append(n.Examples, incident)
		}
	}
	n.Incidents = sums
}

// clashes groups the overlaps of work. byGrant has each grant that is in one of them.
func (c *counter) clashes(working []facts.Interval) (all []*clash, byGrant map[int]*part) {
	byGrant = map[int]*part{}
	type key struct {
		fault *fault
		slow  int
	}
	known := map[key]*clash{}
	for rival, open := range c.r.Admits(working).Excess {
		for _, slow := range open {
			k := key{fault: c.faultOf(slow, rival)}
			if k.fault == nil {
				k.slow = slow.Grant
			}
			x := known[k]
			if x == nil {
				x = &clash{fault: k.fault, pair: pair{slow, rival}, from: slow.StartT, rivals: map[int]bool{}}
				known[k], all = x, append(all, x)
			}
			x.to = max(x.to, slow.EndT, rival.EndT)
			x.rivals[rival.Grant] = true
			both := &part{x, pair{slow, rival}}
			byGrant[slow.Grant] = both
			byGrant[rival.Grant] = cmp.Or(byGrant[rival.Grant], both)
		}
	}
	return all, byGrant
}

// faultOf returns the fault around which two holders worked at once, or nil. It prefers:
//
//   - a fault that has kept the first holder from its work
//   - a fault of a server that was active while the first holder worked
//   - the last fault of a server, if two masters had given the lock. They may outlast their fault by seconds.
//   - a delay that was active. It is too short to end a lease.
func (c *counter) faultOf(slow, rival *facts.Interval) *fault {
	first, second := c.r.Grants[slow.Grant], c.r.Grants[rival.Grant]
	var active, last, delay *fault
	for i := range c.faults {
		f := &c.faults[i]
		switch acted := f.Acted(c.r, slow.Call, rival.Start); {
		case f.kind.OfHolder && acted && c.hits(f, first):
			return f
		case f.kind.OfHolder || f.Start == nil || facts.Pos(f.Start) > rival.Start:
		case f.kind == plan.Delay:
			if acted {
				delay = f
			}
		case acted:
			active = f
		default:
			last = f
		}
	}
	if _, _, both := facts.Overlap(first.Promise, second.Promise); both && c.r.FailsOver() {
		return cmp.Or(active, last, delay)
	}
	return cmp.Or(active, delay)
}

// hits reports whether a fault of a holder began while its host had this grant.
func (c *counter) hits(f *fault, g *facts.Grant) bool {
	return f.Start.Seq > g.Ret().Seq && f.Hits(func(host string) bool { return host == g.Host })
}

// addWrongWrites gives each wrong write to the clash of its writer. A write without one is an incident by itself.
func (c *counter) addWrongWrites(all []*clash, byGrant map[int]*part, working []facts.Interval) []*clash {
	for _, e := range c.lock.Resource.Accepted {
		harm := c.harm(e)
		if harm == 0 || e.Grant == nil {
			continue
		}
		writer := byGrant[e.Grant.Index]
		if writer == nil {
			own := &working[slices.IndexFunc(working, func(s facts.Interval) bool { return s.Grant == e.Grant.Index })]
			writer = &part{&clash{from: own.StartT, to: own.EndT}, pair{slow: own}}
			writer.in.pair = writer.pair
			byGrant[e.Grant.Index], all = writer, append(all, writer.in)
		}
		x := writer.in
		x.lost += harm
		if harm > 0 && x.wrong == nil {
			x.wrong, x.pair = e, writer.pair
		}
	}
	return all
}

// harm returns how many updates a write has lost, plus the rules that it has broken. It is below 0 if a late write
// has raised the value again.
func (c *counter) harm(e *facts.Entry) (n int64) {
	x, rules := c.lock.Resource, c.r.Rules
	if !x.Expires {
		n = rules.Shown(x.Next(e.Event.Before, e)) - rules.Shown(e.Event.Value)
	}
	if c.brokenRule(e.Event) != "" {
		n++
	}
	return n
}

// brokenRule describes the damage of a write by the rules of the workload, or returns "".
func (c *counter) brokenRule(write *history.Event) string {
	for _, rule := range c.r.Rules.Invariants {
		before, _ := rule.Broken(write.Before)
		if after, words := rule.Broken(write.Value); after > before && !rule.Cost {
			return words
		}
	}
	return ""
}
