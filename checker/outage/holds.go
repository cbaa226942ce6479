package outage

import (
	"slices"
	"sort"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// MayOverrun reports whether some work can outlast the lease. A client keeps a margin.
func MayOverrun(work, ttl time.Duration) bool { return work > ttl-ttl/tolerance.Margin }

// absences returns when no lock could help a worker: it was dead or paused, could not reach the resource, or was on the
// small side of a split.
func absences(r *facts.Run) map[string]facts.Periods {
	all := map[string]facts.Periods{}
	for _, f := range r.Faults {
		if f.Start == nil || !isSplit(f) && !f.Does(history.StopsHost, history.EndsHost) {
			continue
		}
		workers := f.Targets
		if f.Does(history.CutsLinks) {
			workers = f.SmallSide(r)
		}
		for _, worker := range workers {
			p := Period{From: f.Start.T, To: r.TimeOf(f.Until(r))}
			if !f.Does(history.StopsHost) { // it is back with its next call
				p.To = nextCall(r, worker, p.To)
			}
			all[worker] = append(all[worker], p)
		}
	}
	for _, e := range r.Ledger {
		if e.Op.Ret != nil && e.Op.Took() > tolerance.Prompt {
			all[e.Op.Call.Host] = append(all[e.Op.Call.Host], Period{From: e.Op.Call.T, To: e.Op.Ret.T})
		}
	}
	for worker, periods := range all {
		all[worker] = facts.Merged(periods)
	}
	return all
}

func nextCall(r *facts.Run, worker string, from time.Duration) time.Duration {
	later := r.Ops[sort.Search(len(r.Ops), func(i int) bool { return r.Ops[i].Call.T >= from }):]
	if i := slices.IndexFunc(later, func(o *facts.Op) bool { return o.Call.Host == worker }); i >= 0 {
		return later[i].Call.T
	}
	return r.End().T
}

// Hold is the time from a grant until its last write took effect, or until its release if it wrote nothing.
type Hold struct {
	Period
	Grant *facts.Grant
}

// acceptedHold takes the last entry of a grant in the ledger, or nil. A holder that finds nothing to write is done, too.
func (m *Meter) acceptedHold(g *facts.Grant, last *facts.Entry, mayOverrun bool) (h Hold, isAccepted bool) {
	if last != nil && last.Event.Result == history.OK && last.Event.Do == history.Write {
		return Hold{Period{From: g.Got(), To: m.r.TimeOfEffect(last)}, g}, true
	}
	if len(g.Releases) == 0 {
		return h, false
	}
	release, ttl := g.Releases[0].Call, m.r.History.Header.TTL
	if last == nil && g.Reads != nil || last != nil && last.Event.Result != history.OK {
		return Hold{Period{From: g.Got(), To: g.Got() + ttl}, g}, mayOverrun && g.Extends == nil && release.T-g.Got() > ttl
	}
	if loss := g.LossEvent(0); loss != nil && loss.Seq < release.Seq {
		return Hold{Period{From: g.Got(), To: min(release.T, g.Got()+ttl)}, g}, mayOverrun && release.T-g.Got() > ttl/2
	}
	return Hold{Period{From: g.Got(), To: release.T}, g}, true
}

// handover returns the time from a release to the next grant, if only the sleep of the waiting workers explains it.
// A busy lock has many such times in one wait. next is nil after the last grant.
func (m *Meter) handover(g, next *facts.Grant) (p Period, isUsual bool) {
	if len(g.Releases) == 0 {
		return p, false
	}
	release := g.Releases[0]
	p = Period{From: release.Call.T, To: m.r.End().T}
	if next != nil {
		p.To = next.Got()
	}
	isSlow := m.r.ReturnTime(release)-p.From > tolerance.RoundTrip || next != nil && next.Won > 0 && p.To-m.r.TimeOf(next.Won) > tolerance.RoundTrip
	return p, !isSlow && !m.strikesIn(p.From, p.To) && !release.HasError() && 0 < p.Length() && p.Length() <= tolerance.LongestSleep+m.longestRetry
}

// isSplit reports whether a fault leaves some workers without the servers of the others. A cut that only prepares a
// trial takes servers from all workers alike.
func isSplit(f *facts.Fault) bool {
	return f.Start.Fault.How == "split" || f.Start.Fault.Strikes && f.Start.Fault.How == "" && f.Does(history.CutsLinks)
}
