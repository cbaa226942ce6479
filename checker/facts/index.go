package facts

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"sync"

	"lockchaos/internal/history"
)

// A long history has a million events, so a rule about one grant must not look at all of them.

// spans is an index of things that have a start and an end, such as operations. It finds those that overlap a range of
// positions. The zero value and nil are empty.
type spans[T any] struct {
	all []span[T]
}

type span[T any] struct {
	thing      T
	start, end int64
	reach      int64 // the greatest end of this one and all before it
}

// add needs the things in the order of their starts.
func (s *spans[T]) add(thing T, start, end int64) {
	reach := end
	if n := len(s.all); n > 0 {
		reach = max(reach, s.all[n-1].reach)
	}
	s.all = append(s.all, span[T]{thing, start, end, reach})
}

// meeting yields the things that end after from and start before to, the latest first.
func (s *spans[T]) meeting(from, to int64) iter.Seq[T] {
	return func(yield func(T) bool) {
		if s == nil {
			return
		}
		n := sort.Search(len(s.all), func(i int) bool { return s.all[i].start >= to })
		for _, x := range slices.Backward(s.all[:n]) {
			if x.reach <= from || x.end > from && !yield(x.thing) {
				return
			}
		}
	}
}

// covering yields the things that start before from and end after to, the latest first.
func (s *spans[T]) covering(from, to int64) iter.Seq[T] { return s.meeting(to, from) }

// spansOf needs the intervals in the order of their starts.
func spansOf(intervals []Interval) *spans[*Interval] {
	s := new(spans[*Interval])
	for i := range intervals {
		s.add(&intervals[i], intervals[i].Start, intervals[i].End)
	}
	return s
}

// last returns the first thing that meeting yields, or the zero value.
func (s *spans[T]) last(from, to int64) (none T) {
	for thing := range s.meeting(from, to) {
		return thing
	}
	return none
}

// byHost has spans for each host.
type byHost[T any] map[string]*spans[T]

func (b *byHost[T]) add(host string, thing T, start, end int64) {
	if *b == nil {
		*b = byHost[T]{}
	}
	if (*b)[host] == nil {
		(*b)[host] = new(spans[T])
	}
	(*b)[host].add(thing, start, end)
}

func (r *Run) addOp(to *byHost[*Op], host string, o *Op) {
	to.add(host, o, Pos(o.Call), r.ReturnPos(o))
}

// indexOps needs the locks, and the operations of each grant.
func (r *Run) indexOps() {
	for _, l := range r.Locks {
		for _, o := range l.Acquires {
			r.addOp(&l.acquires, o.Call.Host, o)
		}
	}
	for _, o := range r.Ops {
		if o.Result() == history.Unknown {
			r.addOp(&r.unknown, o.Call.Host, o)
		}
		if g := r.ByGrant[o.Grant()]; g != nil && o.Call.Do == history.Release && o.Result() == history.OK {
			l := r.Locks[slices.IndexFunc(r.Locks, func(l *Lock) bool { return l.Name == g.Lock })]
			r.addOp(&l.releases, g.Host, o)
		}
	}
}

// indexTenures needs the grants of each tenure.
func (r *Run) indexTenures() {
	r.byOwner = sync.OnceValue(func() map[string][]*Tenure { // only a wrong lock needs this
		all := map[string][]*Tenure{}
		for _, t := range r.Tenures {
			all[t.Owner] = append(all[t.Owner], t)
		}
		return all
	})
	var spare []*Tenure
	var survivals []*history.Event
	for _, t := range r.Tenures {
		r.polled = r.polled || t.Session() && t.Set.Change.Offset == 0
		if len(t.Grants) == 0 {
			spare = append(spare, t)
		}
		for _, e := range t.Terms[1:] {
			expired := e.Change.Until != 0 && e.Change.Until <= e.T // only a simulated server shows such a lock
			if e.Change.How == history.ChangeFound && !expired {
				survivals = append(survivals, e)
			}
		}
	}
	for _, f := range r.Faults {
		if f.Does(StateLoss...) && !r.keptLocks(f, survivals) {
			r.mayForget = append(r.mayForget, f)
		}
	}
	slices.SortStableFunc(spare, func(a, b *Tenure) int { return cmp.Compare(a.from(), b.from()) })
	for _, t := range spare {
		end := r.Last() + 1
		if t.End != nil {
			end = Pos(t.End)
		}
		r.ungranted.add(t.Host, t, t.from(), end)
	}
}

// callsBefore returns the operations that a host has called before a position, in order.
func (r *Run) callsBefore(host string, p int64) []*Op {
	all := r.opsOf[host]
	return all[:sort.Search(len(all), func(i int) bool { return Pos(all[i].Call) >= p })]
}

// lastCall returns the operation that a host has called last, or nil.
func (r *Run) lastCall(host string) *Op {
	if all := r.opsOf[host]; len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

// keptLocks reports whether each server that a fault restarted came back with its lock.
func (r *Run) keptLocks(f *Fault, survivals []*history.Event) bool {
	for _, node := range f.Targets {
		if !slices.ContainsFunc(survivals, func(e *history.Event) bool { return e.Node == node && f.Acted(r, Pos(e), Pos(e)) }) {
			return false
		}
	}
	return f.Does(history.EndsNode) && len(f.Targets) > 0
}

// Survived reports whether the servers are known to have kept their data between two positions. Each fault that
// can lose data needs its own evidence: a lock that each of its servers still had after the restart.
func (r *Run) Survived(from, to int64) bool {
	return !slices.ContainsFunc(r.mayForget, func(f *Fault) bool { return f.Acted(r, from, to) })
}

// TrespassesIn returns the trespasses of any host during an operation.
func (r *Run) TrespassesIn(o *Op) []Trespass {
	all := r.trespasses
	all = all[sort.Search(len(all), func(i int) bool { return Pos(all[i].Event) > Pos(o.Call) }):]
	return all[:sort.Search(len(all), func(i int) bool { return Pos(all[i].Event) >= r.ReturnPos(o) })]
}

// indexTrespasses must follow each change of Trespasses.
func (r *Run) indexTrespasses() {
	r.trespasses = slices.SortedStableFunc(slices.Values(r.Trespasses), func(a, b Trespass) int { return cmp.Compare(a.Event.Seq, b.Event.Seq) })
}

// TenuresOf returns the tenures that have this owner value, in the order of their starts.
func (r *Run) TenuresOf(owner string) []*Tenure { return r.byOwner()[owner] }
