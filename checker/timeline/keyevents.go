package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker"
	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/text/targets"
	"lockchaos/workloads/workload"
)

// LaneResource is the lane for moments at the resource.
const LaneResource = "resource"

// Moment is one deciding moment of a run, as a timeline shows it.
type Moment struct {
	N int `json:"n"` // from 1
	// Seq is the event of the moment; 0 if there is none, as at the end of a lease.
	Seq  int64         `json:"seq,omitempty"`
	T    time.Duration `json:"t"`
	Lane string        `json:"lane"` // a host, a node, or LaneResource
	Op   int64         `json:"op,omitempty"`
	// Words describes the moment without its time.
	Words string `json:"words"`

	pos int64
}

// storyteller gathers the moments of one finding.
type storyteller struct {
	r       *facts.Run
	moments []Moment
}

// moments lists the deciding moments of a finding: its events, and some context that its text
// does not mention. Context is the end of the lease, the end of a pause, the read before a
// lost write, and the refusal by the guard.
func moments(r *facts.Run, f *checker.Finding) (all []Moment, refusal string) {
	s := &storyteller{r: r}
	for _, seq := range f.Events {
		s.event(&r.History.Events[seq-1], f.ID)
	}
	for i, id := range f.Grants {
		g := r.ByGrant[id]
		if g == nil {
			continue
		}
		s.leaseEnd(g, f)
		if i == 0 && f.Contained {
			refusal = s.refusal(g)
		}
		s.resume(g, f)
	}
	return s.settle(), refusal
}

func (s *storyteller) add(p int64, seq int64, t time.Duration, lane string, op int64, format string, args ...any) {
	words := fmt.Sprintf(format, args...)
	if !slices.ContainsFunc(s.moments, func(m Moment) bool { return m.Words == words && m.Lane == lane && m.Op == op }) {
		s.moments = append(s.moments, Moment{Seq: seq, T: t, Lane: lane, Op: op, Words: words, pos: p})
	}
}

func (s *storyteller) settle() []Moment {
	slices.SortStableFunc(s.moments, func(a, b Moment) int { return cmp.Compare(a.pos, b.pos) })
	s.moments = s.moments[:min(len(s.moments), maxMoments)]
	for i := range s.moments {
		s.moments[i].N = i + 1
	}
	return s.moments
}

// event adds the moment of an event. Some events have no moment, for example the final value.
func (s *storyteller) event(e *history.Event, id string) {
	switch e.Kind {
	case history.Fault:
		s.fault(e)
	case history.Lost:
		s.add(facts.Pos(e), e.Seq, e.T, e.Host, e.Op, "%s reports that it has lost the lock", e.Host)
	case history.Exit:
		s.add(facts.Pos(e), e.Seq, e.T, e.Host, e.Op, "%s has ended", e.Host)
	case history.Ledger:
		s.effect(s.r.ByOp[e.Op], id)
	case history.Call, history.Return:
		s.operation(e, id)
	}
}

func (s *storyteller) fault(e *history.Event) {
	lane, whom := "", ""
	if hit := s.r.Targets(e.Fault.ID); len(hit) > 0 {
		lane, _, _ = strings.Cut(hit[0], ">")
		whom = " " + targets.Words(hit)
	}
	what := e.Fault.Name + " starts" + strings.Replace(whom, " ", " on ", 1)
	switch {
	case slices.Contains(e.Fault.Effects, history.StopsHost):
		what = lane + " is paused"
	case e.Fault.Step != history.FaultStart:
		what = fmt.Sprintf("%s%s: %s", e.Fault.Name, strings.Replace(whom, " ", " of ", 1), e.Fault.Step)
	}
	s.add(facts.Pos(e), e.Seq, e.T, lane, 0, "%s", what)
}

func (s *storyteller) operation(e *history.Event, id string) {
	o, called := s.r.ByOp[e.Op], e.Kind == history.Call
	switch o.Call.Do {
	case history.Read, history.Write:
		if called {
			s.add(facts.Pos(e), e.Seq, e.T, e.Host, e.Op, "%s sends its %s", e.Host, s.write(o))
			return
		}
		s.effect(o, id)
	case history.Acquire:
		words := "is refused the lock"
		switch {
		case called:
			words = "asks for the lock"
		case o.Result() == history.OK && e.Token > 0:
			words = fmt.Sprintf("gets the lock, token %d", e.Token)
		case o.Result() == history.OK:
			words = "gets the lock"
		case o.Result() != history.Refused:
			words = fmt.Sprintf("does not know whether it got the lock (%s)", o.Result())
		}
		s.add(facts.Pos(e), e.Seq, e.T, e.Host, e.Op, "%s %s", e.Host, words)
	default:
		words := fmt.Sprintf("%s calls %s", e.Host, o.Call.Do)
		if !called {
			words = fmt.Sprintf("the %s of %s is answered: %s", o.Call.Do, e.Host, answer(o.Result()))
		}
		s.add(facts.Pos(e), e.Seq, e.T, e.Host, e.Op, "%s", words)
	}
}

func answer(r history.Result) string {
	switch r {
	case history.OK:
		return "done"
	case history.Gone:
		return "the lock is gone"
	}
	return string(r)
}

func (s *storyteller) write(o *facts.Op) string {
	words := string(o.Call.Do)
	if o.Call.Do == history.Write {
		words += fmt.Sprintf(" of %d", o.Call.Value)
	}
	if o.Call.Token > 0 {
		words += fmt.Sprintf(" with token %d", o.Call.Token)
	}
	return words
}

// effect adds the answer of the resource to an operation.
func (s *storyteller) effect(o *facts.Op, id string) {
	l := lockOf(s.r, o)
	if l == nil {
		return
	}
	p, seq, answer := s.r.Last(), int64(0), string(o.Result())
	if o.Ret != nil {
		p, seq = facts.Pos(o.Ret), o.Ret.Seq
	}
	if x := l.Resource.ByOp[o]; x != nil {
		p, seq, answer = x.Before, x.Event.Seq, "refused"
		if x.Event.Result == history.OK {
			answer = fmt.Sprintf("accepted, over %d", s.r.Rules.Shown(x.Event.Before))
		}
	}
	if checker.Damage(id) && o.Call.Do == history.Write {
		s.readOf(o)
	}
	s.add(p, seq, s.r.TimeOf(p), LaneResource, o.ID, "%s of %s: %s", s.write(o), o.Call.Host, answer)
}

// readOf adds the read on which a write is based.
func (s *storyteller) readOf(w *facts.Op) {
	g := s.r.ByGrant[w.Grant()]
	if g == nil {
		return
	}
	for _, o := range slices.Backward(g.Reads) {
		if o.Result() == history.OK && o.Ret.Seq < w.Call.Seq {
			s.add(facts.Pos(o.Ret), o.Ret.Seq, o.Ret.T, o.Call.Host, o.ID, "%s has read %d", o.Call.Host, s.r.Rules.Shown(o.Ret.Value))
			return
		}
	}
}

// leaseEnd adds the end of a lease that ran out before the last event of the finding.
func (s *storyteller) leaseEnd(g *facts.Grant, f *checker.Finding) {
	n := len(g.Promise)
	if n > 0 && g.Promise[n-1].Until == nil && g.Promise[n-1].EndT < s.r.History.Events[f.Events[len(f.Events)-1]-1].T && g.Promise[n-1].End < s.r.Last() {
		s.add(g.Promise[n-1].End, 0, g.Promise[n-1].EndT, g.Host, 0, "the lease of %s ends", g.Host)
	}
}

// refusal adds the first operation of a superseded grant that the guard refused. It returns a sentence on why, or "".
func (s *storyteller) refusal(g *facts.Grant) string {
	l := lockOf(s.r, g.Acquire)
	if l == nil {
		return ""
	}
	highest := new(history.Event) // the call with the highest token that the fence has checked and accepted
	for _, e := range s.r.Effects(l) {
		call := e.Op.Call
		if e.OK && call.Token > highest.Token && (e.Do == history.Write || s.r.Form.Fence.Reads) {
			highest = call
		}
		if e.Grant != g || e.OK || s.r.Superseded(e) == nil {
			continue
		}
		s.operation(call, "")
		s.effect(e.Op, "")
		refused := fmt.Sprintf("The resource refused the %s of %s", e.Do, g.Host)
		if s.r.Form.Relies == workload.Tokens && call.Token < highest.Token {
			return fmt.Sprintf("%s, because its token %d was too low: %s had already used token %d.", refused, call.Token, highest.Host, highest.Token)
		}
		return fmt.Sprintf("%s. Its guard: %s.", refused, s.r.Form.About)
	}
	return ""
}

// resume adds the end of a pause that is part of the finding.
func (s *storyteller) resume(g *facts.Grant, f *checker.Finding) {
	for _, x := range s.r.Faults {
		if x.Stops(g.Host) && x.Start != nil && x.Heal != nil &&
			slices.Contains(f.Events, x.Start.Seq) {
			s.add(facts.Pos(x.Heal), x.Heal.Seq, x.Heal.T, g.Host, 0, "%s resumes", g.Host)
		}
	}
}

// lockOf returns the lock that an operation uses, or nil.
func lockOf(r *facts.Run, o *facts.Op) *facts.Lock {
	key := r.ResourceKey(o, nil)
	for _, l := range r.Locks {
		if l.Name == key {
			return l
		}
	}
	return nil
}
