package facts

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"lockchaos/internal/history"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// MalformedError says why a history cannot be judged at all.
type MalformedError struct {
	Seq  int64 // the event; 0 for the header
	What string
}

func (e *MalformedError) Error() string {
	return fmt.Sprintf("cannot judge the history: event %d: %s", e.Seq, e.What)
}

// Op is one operation. Ret is nil if the history ends before the answer.
type Op struct {
	ID        int64
	Call, Ret *history.Event
}

func (o *Op) Result() history.Result {
	if o.Ret == nil {
		return history.Unknown
	}
	return o.Ret.Result
}

func (o *Op) Grant() int64 {
	if o.Call.Grant == 0 && o.Ret != nil {
		return o.Ret.Grant
	}
	return o.Call.Grant
}

// Took is how long the operation lasted, from call to return.
func (o *Op) Took() time.Duration { return o.Ret.T - o.Call.T }

// Entry is one line of the resource's ledger.
type Entry struct {
	Event *history.Event
	Op    *Op
	Grant *Grant // nil if the grant is not known
	// The entry took effect between these positions.
	After, Before int64
}

func (e *Entry) accepted() bool { return e.Event.Do == history.Write && e.Event.Result == history.OK }

// Run is a history, indexed for the judges.
type Run struct {
	History   *history.History
	Rules     workload.Workload
	Form      workload.Form
	Can       history.Abilities // what the hosts have announced
	Tolerance Tolerances
	Ops       []*Op    // in the order of their calls
	Grants    []*Grant // granted acquires, in the order of their returns
	Locks     []*Lock  // in the order of their names
	Ledger    []*Entry
	Faults    []*Fault
	Exits     []*history.Event
	Stalls    Stalls
	// Masters holds the changes of the master that each Sentinel reported.
	Masters []*history.Event

	lockNodes   map[string]bool // nodes that record the lock
	recorded    int64           // position of the last recorded change of a lock
	ServerLocks map[place]*serverLock
	Tenures     []*Tenure // in the order of their starts
	Trespasses  []Trespass
	gaps        []*observationGap
	firstHosts  map[string]string // by owner value: the first host that took a lock with it

	given     map[[2]string]time.Duration      // by lock and owner value: the end of the last lease that a host has set
	skewed    map[*history.Event]time.Duration // see noteSkew
	reporters map[string]string                // by owner value: the host that reported it; "" if several did
	refusals  map[int64]bool                   // by operation
	seen      map[[3]string]bool               // node, owner value and host of each tenure

	promised map[string]*spans[*Interval] // for each lock, the intervals in which it was promised
	inOrder  map[string][]*Grant          // for each lock, its grants in the order in which they got the lock
	Hosts    map[string]bool
	ByOp     map[int64]*Op
	ByGrant  map[int64]*Grant

	// See index.go.
	opsOf      map[string][]*Op // by host
	unknown    byHost[*Op]      // the operations without a known result
	ungranted  byHost[*Tenure]  // the tenures without a grant
	trespasses []Trespass       // in the order of their events
	mayForget  []*Fault         // see Survived
	polled     bool             // see Fleeting
	byOwner    func() map[string][]*Tenure
	reigns     func() []*Reign
}

// Lock holds the data of one lock and of the resource behind it.
type Lock struct {
	Name     string
	Grants   []*Grant   // in the order of their returns
	Acquires []*Op      // in the order of their calls
	Promises []Interval // sorted by start
	Beliefs  []Interval // sorted by start
	Resource *Resource

	acquires, releases byHost[*Op] // only the releases that succeeded
}

// New indexes a history. It fails with a *MalformedError.
func New(h *history.History) (*Run, error) {
	r := &Run{
		History: h, opsOf: map[string][]*Op{}, refusals: map[int64]bool{}, ByOp: make(map[int64]*Op, len(h.Events)/2), ByGrant: map[int64]*Grant{}, Hosts: map[string]bool{},
		ServerLocks: map[place]*serverLock{}, lockNodes: map[string]bool{}, firstHosts: map[string]string{}, reporters: map[string]string{}, seen: map[[3]string]bool{},
		given: map[[2]string]time.Duration{}, skewed: map[*history.Event]time.Duration{},
	}
	if h.Header.TTL <= 0 {
		return nil, &MalformedError{0, "the header has no ttl"}
	}
	var err error
	if r.Rules, err = workloads.Find(h.Header.Workload); err != nil {
		return nil, &MalformedError{0, err.Error()}
	}
	r.Form, _ = r.Rules.Form(h.Header.Guard)
	r.collectAbilities()
	r.Tolerance, r.Stalls = r.tolerances(), StallsOf(r.History)
	r.collectReporters()
	for i := range h.Events {
		if err := r.add(&h.Events[i], i); err != nil {
			return nil, err
		}
	}
	r.collectGrants()
	r.attach()
	r.indexTrespasses()
	r.attachTenures()
	r.attributeEnds()
	r.indexTrespasses()
	r.indexTenures()
	r.boundLedger()
	for _, g := range r.Grants {
		g.Claimed = r.onlyClaimed(g)
		g.Promise = r.promise(g)
		g.Belief = r.belief(g)
	}
	r.collectLocks()
	r.indexOps()
	r.reigns = sync.OnceValue(r.findReigns)
	r.inOrder = map[string][]*Grant{}
	for _, g := range r.Grants {
		if g.Held() {
			r.inOrder[g.Lock] = append(r.inOrder[g.Lock], g)
		}
	}
	for _, list := range r.inOrder {
		slices.SortStableFunc(list, func(a, b *Grant) int { return cmp.Compare(a.Order(), b.Order()) })
	}
	return r, nil
}

// FirstLock returns an empty lock if no worker has asked for one.
func (r *Run) FirstLock() *Lock {
	if len(r.Locks) == 0 {
		return &Lock{Resource: &Resource{Rules: &r.Rules}}
	}
	return r.Locks[0]
}

// ledgered reports whether the history has a complete ledger. The final value is recorded
// after the ledger, so it shows that the ledger is complete.
func (r *Run) ledgered() bool {
	return len(r.Ledger) > 0 && (r.History.Complete || slices.ContainsFunc(r.Locks, func(l *Lock) bool { return l.Resource.Final != nil }))
}

func (r *Run) add(e *history.Event, i int) error {
	if e.Seq != int64(i)+1 {
		return &MalformedError{e.Seq, fmt.Sprintf("expected the sequence number %d", i+1)}
	}
	if i > 0 && e.T < r.History.Events[i-1].T {
		return &MalformedError{e.Seq, "its time is before the time of the previous event"}
	}
	switch e.Kind {
	case history.Call:
		return r.addCall(e)
	case history.Return:
		return r.addReturn(e)
	case history.Ledger:
		o := r.ByOp[e.Op]
		if o == nil || o.Call.Do != e.Do {
			return &MalformedError{e.Seq, "the ledger entry belongs to an operation that was never called"}
		}
		r.Ledger = append(r.Ledger, &Entry{Event: e, Op: o})
	case history.Fault:
		return r.addFault(e)
	case history.Exit:
		r.Exits = append(r.Exits, e)
	case history.Master:
		r.Masters = append(r.Masters, e)
	case history.Record:
		return r.addChange(e)
	}
	return nil
}

func (r *Run) addCall(e *history.Event) error {
	if r.ByOp[e.Op] != nil {
		return &MalformedError{e.Seq, fmt.Sprintf("operation %d is called twice", e.Op)}
	}
	o := &Op{ID: e.Op, Call: e}
	r.ByOp[e.Op] = o
	r.Hosts[e.Host] = true
	r.Ops = append(r.Ops, o)
	r.opsOf[e.Host] = append(r.opsOf[e.Host], o)
	return nil
}

func (r *Run) addReturn(e *history.Event) error {
	o := r.ByOp[e.Op]
	switch {
	case o == nil:
		return &MalformedError{e.Seq, fmt.Sprintf("operation %d returns, but was never called", e.Op)}
	case o.Ret != nil:
		return &MalformedError{e.Seq, fmt.Sprintf("operation %d returns twice", e.Op)}
	case o.Call.Do != e.Do:
		return &MalformedError{e.Seq, fmt.Sprintf("operation %d is called as %s, but returns as %s", e.Op, o.Call.Do, e.Do)}
	}
	o.Ret = e
	return nil
}

// collectGrants creates a Grant for every acquire that returned OK. An acquire with an unknown
// result is no grant, because no host relies on it.
func (r *Run) collectGrants() {
	for _, o := range r.Ops {
		if o.Call.Do == history.Acquire && o.Result() == history.OK {
			g := newGrant(o)
			r.Grants = append(r.Grants, g)
			r.ByGrant[o.ID] = g
		}
	}
	slices.SortFunc(r.Grants, func(a, b *Grant) int { return int(a.Acquire.Ret.Seq - b.Acquire.Ret.Seq) })
	for i, g := range r.Grants {
		g.Index = i
	}
}

// attach adds every operation, loss and exit to its grant.
func (r *Run) attach() {
	for _, o := range r.Ops {
		if g := r.ByGrant[o.Grant()]; g != nil && o != g.Acquire {
			g.attach(o)
		}
	}
	for _, e := range r.Ledger {
		if e.Grant = r.ByGrant[e.Event.Grant]; e.Grant == nil {
			e.Grant = r.ByGrant[e.Op.Grant()]
		}
	}
	for i := range r.History.Events {
		if e := &r.History.Events[i]; e.Kind == history.Lost {
			if g := r.loser(e); g != nil && g.lost == nil {
				g.lost = e
			}
		}
	}
	r.attachExits()
}

// loser returns the grant that a lost event refers to. If the event names no grant, this is the
// last grant of its host.
func (r *Run) loser(e *history.Event) *Grant {
	if e.Grant != 0 {
		return r.ByGrant[e.Grant]
	}
	var last *Grant
	for _, g := range r.Grants {
		if g.Host == e.Host && g.Acquire.Ret.Seq < e.Seq {
			last = g
		}
	}
	return last
}

// attachExits ends the grants of hosts that ended. If the harness killed the host, its grants end
// at the start of the kill: the process may have died some time before its exit was observed.
func (r *Run) attachExits() {
	for _, x := range r.Exits {
		at := x
		if k := r.Killer(x); k != nil {
			at = k.Start
		}
		r.endGrants(x.Host, at, x)
	}
	if r.History.Complete {
		return
	}
	for _, f := range r.Faults { // the exit may be missing if the history is cut off
		if f.Does(history.EndsHost) && f.Start != nil {
			for _, host := range f.Targets {
				r.endGrants(host, f.Start, f.Start)
			}
		}
	}
}

// endGrants marks the grants of a host as ended at the event gone. exit is the event that shows the
// end of the host.
func (r *Run) endGrants(host string, gone, exit *history.Event) {
	for _, g := range r.Grants {
		if g.Host == host && g.Exit == nil && g.Acquire.Call.Seq < exit.Seq {
			g.Gone, g.Exit = gone, exit
		}
	}
}

// boundLedger determines the positions between which each entry took effect. The ledger is in order
// of effect. So an entry took effect after the calls of all operations above it, and before the
// returns of all operations below it.
func (r *Run) boundLedger() {
	after := map[string]int64{}
	for _, e := range r.Ledger {
		key := r.ResourceKey(e.Op, e.Event)
		after[key] = max(after[key], Pos(e.Op.Call))
		e.After = after[key]
	}
	before := map[string]int64{}
	for _, e := range slices.Backward(r.Ledger) {
		key := r.ResourceKey(e.Op, e.Event)
		b, ok := before[key]
		if !ok {
			b = r.Last()
		}
		if e.Op.Ret != nil && e.Op.Ret.Result != history.Unknown {
			b = min(b, Pos(e.Op.Ret))
		}
		before[key], e.Before = b, b
	}
}

// collectLocks groups operations, grants and ledger entries by lock.
func (r *Run) collectLocks() {
	byName := map[string]*Lock{}
	at := func(name string) *Lock {
		if byName[name] == nil {
			byName[name] = &Lock{Name: name, Resource: &Resource{Rules: &r.Rules, Expires: r.Form.Expires}}
			r.Locks = append(r.Locks, byName[name])
		}
		return byName[name]
	}
	for _, o := range r.Ops {
		switch o.Call.Do {
		case history.Acquire:
			l := at(o.Call.Lock)
			l.Acquires = append(l.Acquires, o)
		case history.Write:
			x := at(r.ResourceKey(o, nil)).Resource
			x.Writes = append(x.Writes, o)
		}
	}
	for _, g := range r.Grants {
		l := at(g.Lock)
		l.Grants = append(l.Grants, g)
		l.Promises = append(l.Promises, g.Promise...)
		l.Beliefs = append(l.Beliefs, g.Belief...)
	}
	for _, e := range r.Ledger {
		x := at(r.ResourceKey(e.Op, e.Event)).Resource
		x.entries = append(x.entries, e)
	}
	slices.SortFunc(r.Locks, func(a, b *Lock) int { return cmp.Compare(a.Name, b.Name) })
	for _, l := range r.Locks {
		sortIntervals(l.Promises)
		sortIntervals(l.Beliefs)
	}
	r.collectFinals(byName)
	r.promised = map[string]*spans[*Interval]{}
	for _, l := range r.Locks {
		r.promised[l.Name] = spansOf(l.Promises)
		l.Resource.resolve(r.ledgered())
		l.Resource.Slots = r.slots(l.Resource)
	}
}

// collectFinals assigns each final value to its resource. A value without a lock belongs to
// the only resource in use.
func (r *Run) collectFinals(byName map[string]*Lock) {
	var used []*Lock
	for _, l := range r.Locks {
		if len(l.Resource.Writes)+len(l.Resource.entries) > 0 || len(r.Locks) == 1 {
			used = append(used, l)
		}
	}
	for i := range r.History.Events {
		e := &r.History.Events[i]
		if e.Kind != history.Final {
			continue
		}
		l := byName[e.Lock]
		if l == nil && e.Lock == "" && len(used) == 1 {
			l = used[0]
		}
		if l != nil {
			l.Resource.Final = e
		}
	}
}

// ResourceKey returns the name of the resource that an operation uses: the lock of its grant.
func (r *Run) ResourceKey(o *Op, e *history.Event) string {
	if g := r.ByGrant[o.Grant()]; g != nil {
		return g.Lock
	}
	if e != nil && e.Lock != "" {
		return e.Lock
	}
	return o.Call.Lock
}

func ByReturn(ops []*Op) []*Op {
	var done []*Op
	for _, o := range ops {
		if o.Ret != nil {
			done = append(done, o)
		}
	}
	slices.SortStableFunc(done, func(a, b *Op) int { return cmp.Compare(a.Ret.Seq, b.Ret.Seq) })
	return done
}
