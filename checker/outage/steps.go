package outage

import (
	"slices"
	"sort"
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// Steps returns the start and the end of an outage, and what the call of a late job did. length is the part of the
// outage that counts. The job is that of a worker, or the first late one if the worker is "" or was on time.
func (m *Meter) Steps(o Outage, length time.Duration, worker string) chain.Chain {
	isLate := func(x job) bool { return x.late.Meets(o.From, o.To) }
	first := slices.IndexFunc(m.late, func(x job) bool { return x.late.Meets(o.From, o.From) })
	if first < 0 || length == 0 {
		return nil
	}
	all := chain.Chain{
		{At: o.From, What: chain.OutageFrom, Actor: m.late[first].worker},
		{At: o.To, Position: m.r.Last(), What: chain.OutageTo, Length: length, Span: o.Length()},
	}
	shown := m.late[first]
	for _, x := range m.late[first:] {
		if x.worker == worker && isLate(x) && (shown.worker != worker || x.Length() > shown.Length()) {
			shown = x
		}
	}
	return append(all, m.troubleOf(shown)...)
}

// troubleOf returns the call that took most of the time of a job, or else its first error.
func (m *Meter) troubleOf(x job) chain.Chain {
	var failed *facts.Op
	for _, o := range m.callsOf(x, x.To) {
		if took := m.r.ReturnTime(o) - o.Call.T; took > x.Length()/3 {
			return chain.Chain{{At: o.Call.T, Position: facts.Pos(o.Call), What: chain.Waits, Actor: x.worker, Op: o.ID, Call: string(o.Call.Do), Length: took}}
		}
		if failed == nil && o.HasError() {
			failed = o
		}
	}
	if failed == nil {
		return nil
	}
	return chain.Chain{m.r.CallStep(failed.Ret)}
}

// callsOf returns the acquires and releases that a job had begun until a time.
func (m *Meter) callsOf(x job, until time.Duration) (calls []*facts.Op) {
	own := m.r.OpsOf(x.worker)
	for _, o := range own[sort.Search(len(own), func(i int) bool { return own[i].Call.T >= x.From }):] {
		if o.Call.T > until {
			break
		}
		if o.Call.Do == history.Acquire || o.Call.Do == history.Release {
			calls = append(calls, o)
		}
	}
	return calls
}
