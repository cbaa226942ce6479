package facts

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// Fault is one fault of the run, with the events of its steps.
type Fault struct {
	ID, Name string
	Effects  []string
	Targets  []string
	Silent   bool
	Op       int64          // the operation that it hit; 0 if it names none
	Start    *history.Event // nil if it never began
	Struck   *history.Event // the last step that names effects
	Proved   *history.Event
	Heal     *history.Event
	last     *history.Event   // the last step of the fault
	Bad      []*history.Event // steps that show that the fault did not work
	Steps    []*history.Event // all, in order
}

func (r *Run) addFault(e *history.Event) error {
	if e.Fault == nil {
		return &MalformedError{e.Seq, "a fault without its step"}
	}
	i := slices.IndexFunc(r.Faults, func(f *Fault) bool { return f.ID == e.Fault.ID })
	if i < 0 {
		i = len(r.Faults)
		r.Faults = append(r.Faults, &Fault{ID: e.Fault.ID, Name: e.Fault.Name, Silent: e.Fault.Silent})
	}
	r.Faults[i].step(e)
	return nil
}

func (f *Fault) step(e *history.Event) {
	if len(e.Fault.Targets) > 0 {
		f.Targets = e.Fault.Targets
	}
	if len(e.Fault.Effects) > 0 {
		f.Effects, f.Struck = e.Fault.Effects, e
	}
	f.Op = max(f.Op, e.Fault.Op)
	switch e.Fault.Step {
	case history.FaultStart:
		if f.Start == nil {
			f.Start = e
		}
	case history.FaultProved:
		if f.Proved == nil {
			f.Proved = e
		}
	case history.FaultHeal:
		f.Heal = e
	case history.FaultUnproved, history.FaultError, history.FaultMissed:
		f.Bad = append(f.Bad, e)
	}
	f.last, f.Steps = e, append(f.Steps, e)
}

// Targets returns the targets of a fault. Its first step may not know them yet.
func (r *Run) Targets(id string) []string {
	i := slices.IndexFunc(r.Faults, func(f *Fault) bool { return f.ID == id })
	return r.Faults[i].Targets
}

// Until returns the last position at which the fault may have acted. This is its last step: healed,
// or proved if the fault is never healed. If the healing began but did not finish, or if two masters
// remain, it is the end of the run.
func (f *Fault) Until(r *Run) int64 {
	keepsTwoMasters := f.Does(history.StrandsConnections) && f.Does(history.IsolatesMaster)
	if f.Heal != nil && f.last.Fault.Step != history.FaultHealed || keepsTwoMasters {
		return r.Last()
	}
	return Pos(f.last)
}

// Acted reports whether the fault was active at some time in [from, to].
func (f *Fault) Acted(r *Run, from, to int64) bool {
	return f.Start != nil && Pos(f.Start) <= to && f.Until(r) >= from
}

// FeltUntil is like Until, but includes the next retransmission after a silent fault. TCP doubles its wait each
// time, so a client may hang for as long again as the fault has lasted.
func (f *Fault) FeltUntil(r *Run) int64 {
	end := f.Until(r)
	if !f.Silent || f.Start == nil {
		return end
	}
	t := r.TimeOf(end)
	return max(end, r.instant(t+min(t-f.Start.T+tolerance.LeastBackoff, tolerance.LongestBackoff)).Pos)
}

// Felt reports whether the fault may have hindered a client at some time in [from, to].
func (f *Fault) Felt(r *Run, from, to int64) bool {
	return f.Start != nil && Pos(f.Start) <= to && f.FeltUntil(r) >= from
}

// mayBeResent reports whether the command of a change may have waited in the kernel of its host during a silent cut.
// Its Change.Sent then tells only when it arrived.
func (r *Run) mayBeResent(e *history.Event) bool {
	return slices.ContainsFunc(r.Faults, func(f *Fault) bool {
		isOnItsLink := f.touches(e.Host, e.Node) || f.Does(history.IsolatesMaster) // such a fault names no links
		return f.Silent && f.Does(history.DelaysMessages) && isOnItsLink && f.Heal != nil && f.Heal.Seq < e.Seq && Pos(e) <= f.FeltUntil(r)
	})
}

// Does reports whether the fault has at least one of the effects.
func (f *Fault) Does(effects ...string) bool {
	return slices.ContainsFunc(f.Effects, func(e string) bool { return slices.Contains(effects, e) })
}

// MovesAddress reports whether the fault is a failover behind one address.
func (f *Fault) MovesAddress() bool {
	return f.Does(history.ReplacesMaster) && f.Does(history.BreaksConnections, history.StrandsConnections)
}

// NeedsRepair reports whether the fault lasted until chaos ended it.
func (f *Fault) NeedsRepair() bool {
	return f.Heal != nil && !f.Does(history.RestartsNode, history.LosesReply)
}

// ByNumber orders names such as w2 and w10, or the IDs of faults.
func ByNumber(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }

// Stops reports whether the fault stops a host.
func (f *Fault) Stops(host string) bool {
	return f.Does(history.StopsHost) && slices.Contains(f.Targets, host)
}

// Killer returns the fault that explains the exit of a host, or nil. A fault explains only
// one exit: that of the process that was running when the fault started.
func (r *Run) Killer(x *history.Event) *Fault {
	var since int64
	for _, o := range r.Exits {
		if o.Host == x.Host && o.Seq < x.Seq {
			since = o.Seq
		}
	}
	for _, f := range r.Faults {
		if f.Does(history.EndsHost) && f.Start != nil && slices.Contains(f.Targets, x.Host) &&
			since < f.Start.Seq && f.Start.Seq < x.Seq {
			return f
		}
	}
	return nil
}

// Period returns the time of the faults, from the start of the first to the end of the last.
// It includes the time between two faults, because the first may still have consequences.
func (r *Run) Period() (from, to int64, ok bool) {
	for _, f := range r.Faults {
		if f.Start == nil {
			continue
		}
		if !ok || Pos(f.Start) < from {
			from = Pos(f.Start)
		}
		to, ok = max(to, f.FeltUntil(r)), true
	}
	return from, to, ok
}

var (
	StateLoss   = []string{history.LosesState, history.CutsReplication, history.ReplacesMaster}
	ClockFaults = []string{history.ShiftsClock}
)

// FailsOver reports whether Sentinels can replace the master that keeps the lock. They can do so
// without a failover fault: a stopped master or a cut link is enough.
func (r *Run) FailsOver() bool {
	return r.History.Header.System == "sentinel" || len(r.lockNodes) > 2*r.Quorum()-1
}

// LockNodes returns the servers that record the lock.
func (r *Run) LockNodes() []string { return slices.SortedFunc(maps.Keys(r.lockNodes), ByNumber) }

// OpsOf returns the operations of a host, in the order of their calls.
func (r *Run) OpsOf(host string) []*Op { return r.opsOf[host] }

// HasOneServer reports whether a single server keeps the lock.
func (r *Run) HasOneServer() bool { return len(r.lockNodes) == 1 && r.History.Header.Members <= 1 }

// DisputedMasters returns nil unless the Sentinels have last announced different masters.
func (r *Run) DisputedMasters() []string {
	masterOf := map[string]string{}
	for _, e := range r.Masters {
		if e.Text != e.Node { // a standby announces itself
			masterOf[e.Text] = e.Node
		}
	}
	if masters := slices.Compact(slices.Sorted(maps.Values(masterOf))); len(masters) > 1 {
		return masters
	}
	return nil
}

// MasterFrom returns when Sentinels first made a node the master after a position. If they did not,
// the Event of the Edge is nil.
func (r *Run) MasterFrom(node string, from int64) Edge {
	for _, e := range r.Masters {
		if e.Node == node && Pos(e) > from {
			return AtEvent(e)
		}
	}
	return Edge{}
}

// MasterUntil returns when Sentinels first replaced a master after a position, or the end of
// the run if they did not.
func (r *Run) MasterUntil(node string, from int64) Edge {
	for _, e := range r.Masters {
		if e.Node != node && Pos(e) > from {
			return AtEvent(e)
		}
	}
	return r.End()
}

// LastOf returns the latest fault that has one of the effects and was active in [from, to]. If a
// node is given, only faults on that node count.
func (r *Run) LastOf(effects []string, from, to int64, node string) *Fault {
	var last *Fault
	for _, f := range r.Faults {
		if !f.Does(effects...) {
			continue
		}
		if r.FailsOver() && f.Does(history.EndsNode) && !f.Hits(func(t string) bool { return r.lockNodes[t] }) { // a Sentinel has no data to lose
			continue
		}
		on := node == "" || f.Hits(func(t string) bool { return t == node }) || f.reaches(node)
		acted := f.Acted(r, from, to) || slices.Equal(effects, []string{history.DelaysMessages}) && f.Felt(r, from, to)
		if on && acted && (last == nil || f.Start.Seq > last.Start.Seq) {
			last = f
		}
	}
	return last
}

// delaying lists the effects that can delay a host or its messages until its lease has ended.
var delaying = []string{
	history.StopsHost, history.EndsHost, history.CutsLinks, history.DelaysMessages, history.BreaksConnections,
	history.SlowsNode, history.StopsNode, history.EndsNode, history.RefusesWrites, history.ReplacesMaster,
}

// Hinders reports whether the fault can keep a worker waiting.
func (f *Fault) Hinders() bool { return f.Does(delaying...) }

// Delayed returns the fault that explains why a holder or its message was too late. Faults on
// the host come first, then faults on its links, then faults that hit no host. If several faults
// match, only those that were active at the end of the lease count. If several still match, Delayed
// returns nil, because a wrong explanation is worse than none.
func (r *Run) Delayed(g *Grant, from, to int64) *Fault {
	end := to
	if n := len(g.Promise); n > 0 {
		end = min(g.Promise[n-1].End, to)
	}
	var own, links, others []*Fault
	for _, f := range r.Faults {
		switch {
		case !f.Does(delaying...) || !f.Felt(r, from, to) || Pos(f.Struck) > to:
		case slices.Contains(f.Targets, g.Host):
			own = append(own, f)
		case f.Hits(func(h string) bool { return h == g.Host }):
			links = append(links, f)
		case !f.Hits(r.IsHost):
			others = append(others, f)
		}
	}
	for _, some := range [][]*Fault{own, links, others} {
		if len(some) == 0 {
			continue
		}
		if len(some) > 1 {
			some = slices.DeleteFunc(some, func(f *Fault) bool { return !f.Acted(r, end, end) })
		}
		if len(some) == 1 {
			return some[0]
		}
		return nil
	}
	return nil
}

// Hits reports whether match accepts a target of the fault. For the link w1>n1, match gets w1.
func (f *Fault) Hits(match func(string) bool) bool {
	return slices.ContainsFunc(f.Targets, func(t string) bool {
		near, _, _ := strings.Cut(t, ">")
		return match(near)
	})
}

// reaches reports whether a target is a link that ends at a node.
func (f *Fault) reaches(node string) bool {
	return slices.ContainsFunc(f.Targets, func(t string) bool { return strings.HasSuffix(t, ">"+node) })
}

func (r *Run) IsHost(name string) bool { return r.Hosts[name] }
