// Package timeline holds the data for drawing a run.
package timeline

import (
	"cmp"
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// Timeline holds the data for drawing a run. Drawing code need not compute anything from the history.
// The size is limited: for a long run, the timeline covers only a window around the deciding moments.
type Timeline struct {
	TTL time.Duration `json:"ttl"`
	End time.Duration `json:"end"` // the end of the run
	// From and To are the bounds of the window. Whole is set if it is the whole run. Why describes how
	// the window was chosen.
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Whole bool          `json:"whole"`
	Why   string        `json:"why"`
	// Finding is the index in the verdict of the finding that the moments describe; -1 for
	// none.
	Finding int `json:"finding"`
	// Omitted is the number of items in the window that were left out to limit the size.
	Omitted int `json:"left,omitempty"`

	Hosts   []string `json:"hosts"`
	Nodes   []string `json:"nodes"`
	Grants  []Grant  `json:"grants"`
	LockOps []LockOp `json:"asked"`
	Effects []Effect `json:"effects"`
	Keys    []Key    `json:"keys"`
	Faults  []Fault  `json:"faults"` // the faults of the whole run
	// Clocks lists the intervals in which the clock of a node was wrong.
	Clocks []Clock `json:"clocks,omitempty"`
	Exits  []Exit  `json:"exits,omitempty"`
	// Masters says which node was the master, if the servers have replicas.
	Masters []Master `json:"masters,omitempty"`
	// Moments lists the deciding moments in order of time. The story uses the same numbers.
	Moments []Moment `json:"moments"`
	// Refusal says why the guard refused the worker of the finding, or is "".
	Refusal string `json:"refusal,omitempty"`

	Closest *Closest  `json:"closest,omitempty"`
	Latency []Latency `json:"latency"` // for the whole run
}

// Interval is a period of time.
type Interval struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// Grant is a grant with two kinds of intervals: when the lock was promised to its host, and
// when the host believed that it held the lock.
type Grant struct {
	Grant   int64      `json:"grant"`
	Host    string     `json:"host"`
	Lock    string     `json:"lock,omitempty"`
	Token   int64      `json:"token,omitempty"`
	Promise []Interval `json:"promise"`
	Belief  []Interval `json:"belief"`
	// RanOut is set if the promise ended because the lease ran out.
	RanOut bool `json:"ran_out,omitempty"`
}

// LockOp is an operation of a host at the lock service.
type LockOp struct {
	Op int64 `json:"op"`
	Interval
	Host   string         `json:"host"`
	Do     history.Do     `json:"do"`
	Result history.Result `json:"result"`
}

// Effect is an operation at the resource. It took effect no later than To, which is the end
// of the run if nothing more is known.
type Effect struct {
	Op int64 `json:"op"`
	Interval
	Host   string     `json:"host"`
	Do     history.Do `json:"do"`
	Token  int64      `json:"token,omitempty"`
	Arg    int64      `json:"asked,omitempty"` // the argument of a write
	Value  int64      `json:"value"`
	Before int64      `json:"before,omitempty"` // the value before a write, if the ledger has it
	OK     bool       `json:"ok"`
	// Stale is set if a later grant had superseded the grant of this operation.
	Stale bool `json:"stale,omitempty"`
}

// Fault is one fault of the run.
type Fault struct {
	ID      string   `json:"id"`
	Name    string   `json:"name"`
	Targets []string `json:"targets"`
	Interval
	Proof []string `json:"proof,omitempty"`
	// Proved is set if the effect of the fault was observed.
	Proved bool `json:"proved"`
}

// Exit is the end of a host.
type Exit struct {
	Host string        `json:"host"`
	At   time.Duration `json:"at"`
}

// Closest describes the two grants of a lock with the shortest time between their Belief intervals. Gap is
// negative if the intervals overlap.
type Closest struct {
	Gap    time.Duration `json:"gap"`
	At     time.Duration `json:"at"`
	First  string        `json:"first"` // the hosts of the two grants
	Second string        `json:"second"`
}

// The bounds of a timeline.
const (
	maxDrawn   = 400 // the maximum number of operations, and of grants, in a window
	maxMoments = 14  // the maximum number of moments
	wholeOps   = 90  // a run with at most this number of operations is drawn whole
)

// Examine judges a history like Judge and also returns the data for drawing it.
func Examine(h *history.History) (*checker.Verdict, *Timeline, error) {
	r, err := facts.New(h)
	if err != nil {
		return nil, nil, err
	}
	v, err := checker.JudgeRun(r, checker.Options{})
	if err != nil {
		return nil, nil, err
	}
	return v, timeline(r, v), nil
}

// FromVerdict returns the timeline of a history whose verdict is known.
func FromVerdict(h *history.History, v *checker.Verdict) (*Timeline, error) {
	r, err := facts.New(h)
	if err != nil {
		return nil, err
	}
	return timeline(r, v), nil
}

func timeline(r *facts.Run, v *checker.Verdict) *Timeline {
	t := &Timeline{
		TTL: r.History.Header.TTL, End: r.End().T, Finding: v.MainFinding(),
		Hosts: hostNames(r), Latency: latencies(r),
		Grants: []Grant{}, LockOps: []LockOp{}, Effects: []Effect{}, Moments: []Moment{}, Faults: []Fault{},
	}
	if a, b, gap := r.Closest(); a != nil {
		first, second := r.Grants[a.Grant], r.Grants[b.Grant]
		if slices.ContainsFunc(v.Findings, func(f checker.Finding) bool { return slices.Equal(f.Grants, []int64{second.ID(), first.ID()}) }) {
			first, second = second, first // use the order of the finding: the order in which the servers gave the lock
		}
		t.Closest = &Closest{gap, b.StartT, first.Host, second.Host}
	}
	for _, f := range r.Faults {
		if f.Start != nil && len(t.Faults) < maxDrawn {
			t.Faults = append(t.Faults, strike(r, f))
		}
	}
	if t.Finding >= 0 {
		t.Moments, t.Refusal = moments(r, &v.Findings[t.Finding])
	}
	window(r, t, v)
	fill(r, t)
	t.Nodes, t.Keys = keys(r, t)
	t.Clocks = clocks(r, t)
	t.Masters = masters(r, t)
	t.Moments = withPromotions(t)
	return t
}

// window chooses the part of the run to draw.
func window(r *facts.Run, t *Timeline, v *checker.Verdict) {
	t.From, t.To = firstCall(r), t.End
	if len(t.Moments) > 0 { // the first moment may be a fault before the first operation
		t.From = min(t.From, t.Moments[0].T)
	}
	whole := t.To - t.From
	from, to := t.From, t.From+r.History.Header.TTL
	switch {
	case len(t.Moments) > 0:
		from, to = t.Moments[0].T, t.Moments[len(t.Moments)-1].T
		f := v.Findings[t.Finding]
		to = max(to, min(f.At+f.Lasted, to+r.History.Header.TTL)) // include the overlap, but at most one more TTL
		t.Why = "around the deciding moments of " + f.Kind()
	case t.Closest != nil:
		from, to = t.Closest.At, t.Closest.At
		t.Why = "around the shortest time between two holders"
	case len(t.Faults) > 0:
		from, to = t.Faults[0].From, t.Faults[0].From
		t.Why = "around the first fault"
	default:
		t.Why = "the beginning"
	}
	pad := max((to-from)/12, min(r.History.Header.TTL/20, 20*time.Millisecond))
	if len(t.Moments) == 0 {
		pad = r.History.Header.TTL
	}
	from, to = max(from-pad, t.From), min(to+pad, t.To)
	if len(t.Moments) == 0 && len(r.Ops) <= wholeOps || 10*(to-from) >= 9*whole {
		t.Whole, t.Why = true, "the whole run"
		return
	}
	t.From, t.To = from, to
}

// firstCall returns the time of the first call.
func firstCall(r *facts.Run) time.Duration {
	if len(r.Ops) == 0 {
		return 0
	}
	return r.Ops[0].Call.T
}

// fill adds everything that touches the window. Operations that the moments mention are never
// left out.
func fill(r *facts.Run, t *Timeline) {
	told := map[int64]bool{}
	for _, m := range t.Moments {
		told[m.Op] = true
	}
	room := func(n int, op int64) bool {
		if n < maxDrawn || told[op] {
			return true
		}
		t.Omitted++
		return false
	}
	for _, g := range r.Grants {
		if h := held(r, g); touches(h, t) && room(len(t.Grants), g.ID()) {
			t.Grants = append(t.Grants, h)
		}
	}
	for _, o := range r.Ops {
		switch o.Call.Do {
		case history.Acquire, history.Extend, history.Release:
			if a := asked(r, o); t.in(a.Interval) && room(len(t.LockOps), o.ID) {
				t.LockOps = append(t.LockOps, a)
			}
		}
	}
	for _, l := range r.Locks {
		for _, e := range r.Effects(l) {
			if f := effect(r, l, e); t.in(f.Interval) && room(len(t.Effects), f.Op) {
				t.Effects = append(t.Effects, f)
			}
		}
	}
	for _, x := range r.Exits {
		if x.T <= t.To {
			t.Exits = append(t.Exits, Exit{x.Host, x.T})
		}
	}
}

func (t *Timeline) in(s Interval) bool { return s.From <= t.To && s.To >= t.From }

func touches(h Grant, t *Timeline) bool {
	return slices.ContainsFunc(h.Promise, t.in) || slices.ContainsFunc(h.Belief, t.in)
}

func held(r *facts.Run, g *facts.Grant) Grant {
	n := len(g.Promise)
	return Grant{
		Grant: g.ID(), Host: g.Host, Lock: g.Lock, Token: g.Token(), Promise: stretches(g.Promise), Belief: stretches(g.Belief),
		RanOut: n > 0 && g.Promise[n-1].Until == nil && g.Promise[n-1].End < r.Last(),
	}
}

func stretches(intervals []facts.Interval) []Interval {
	all := []Interval{}
	for _, s := range intervals {
		all = append(all, Interval{s.StartT, s.EndT})
	}
	return all
}

func asked(r *facts.Run, o *facts.Op) LockOp {
	return LockOp{o.ID, Interval{o.Call.T, r.ReturnTime(o)}, o.Call.Host, o.Call.Do, o.Result()}
}

func effect(r *facts.Run, l *facts.Lock, e facts.Effect) Effect {
	f := Effect{Op: e.Op.ID, Interval: Interval{e.Op.Call.T, r.ReturnTime(e.Op)}, Host: e.Op.Call.Host, Do: e.Do, Arg: e.Op.Call.Value, Value: r.Rules.Shown(e.Value), OK: e.OK}
	if e.Grant != nil {
		f.Token = e.Grant.Token()
	}
	f.Stale = r.Superseded(e) != nil
	if x := l.Resource.ByOp[e.Op]; x != nil {
		f.To, f.Before = r.TimeOf(x.Before), r.Rules.Shown(x.Event.Before)
	}
	return f
}

func strike(r *facts.Run, f *facts.Fault) Fault {
	s := Fault{ID: f.ID, Name: f.Name, Targets: f.Targets, Interval: Interval{f.Start.T, r.TimeOf(f.Until(r))}, Proved: f.Proved != nil && len(f.Bad) == 0}
	for _, e := range f.Steps {
		if e.Fault.Proof != "" {
			s.Proof = append(s.Proof, e.Fault.Step+": "+e.Fault.Proof)
		}
	}
	return s
}

func hostNames(r *facts.Run) []string {
	names := make([]string, 0, len(r.Hosts))
	for name := range r.Hosts {
		names = append(names, name)
	}
	slices.SortFunc(names, byNumber)
	return names
}

// byNumber sorts w2 before w10.
func byNumber(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }
