package bug

import (
	"slices"
	"time"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// Trace has the calls, the holds and the commands of a schedule, as the rules read them.
type Trace struct {
	*stepping.Result
	events  []*history.Event
	ttl     time.Duration
	limits  tolerance.Search
	records []*history.Event // of the servers, if they show the holder and its lease

	calls, returns map[int64]*history.Event
	holds          []*hold    // in the order of their grants
	commands       []*command // as they were sent
	writes         []*command // those that could write and have run, in that order
}

// Read builds the trace of a schedule.
func Read(r *stepping.Result) *Trace {
	t := &Trace{
		Result: r, ttl: r.History.Header.TTL, limits: tolerance.OfSearch(r.History.Header.TTL),
		calls: map[int64]*history.Event{}, returns: map[int64]*history.Event{},
	}
	for i := range r.History.Events {
		e := &r.History.Events[i]
		t.events = append(t.events, e)
		switch e.Kind {
		case history.Record:
			if stepping.Observed(t.Can) {
				t.records = append(t.records, e)
			}
		case history.Call:
			t.calls[e.Op] = e
		case history.Return:
			t.returns[e.Op] = e
		}
		t.followHolds(e)
	}
	for _, s := range r.Steps {
		s = t.withTrueCall(s)
		c := &command{Step: s, call: t.calls[s.Op], answer: t.returns[s.Op]}
		t.commands = append(t.commands, c)
		if s.Ran && s.Writes {
			t.writes = append(t.writes, c)
		}
	}
	slices.SortStableFunc(t.writes, asTheyRan)
	t.findEffects()
	t.findRenewals()
	return t
}

// withTrueCall corrects a step that repeats an unanswered renewal during a release, as a client does after a reconnect.
func (t *Trace) withTrueCall(s *stepping.Step) *stepping.Step {
	if s.Call != history.Release || s.Name == "" { // two scripts can have the same arguments
		return s
	}
	last := lastOf(t.commands, func(c *command) bool { return c.Client == s.Client && c.Node == s.Node && c.Text == s.Text })
	if last == nil || last.Call != stepping.Renewal || last.Replied != 0 {
		return s
	}
	again := *s
	again.Op, again.Call = 0, stepping.Renewal
	return &again
}

// client returns the client of a host. Threads share one.
func (t *Trace) client(host string) int {
	if s := lastOf(t.Steps, func(s *stepping.Step) bool { return s.Host == host }); s != nil {
		return s.Client
	}
	return 0 // a thread without a command belongs to the first host
}

func (t *Trace) hitBy(kind stepping.Kind) bool {
	return slices.ContainsFunc(t.Hits, func(h stepping.Hit) bool { return h.Kind == kind })
}

// hasFault reports whether more than the order of the hosts has changed.
func (t *Trace) hasFault() bool {
	return slices.ContainsFunc(t.Hits, func(h stepping.Hit) bool { return h.Kind != stepping.Switch })
}

// openFaults returns the faults that began before a time, and had not ended. A death never ends, and does not count.
func (t *Trace) openFaults(at time.Duration) (open []*history.FaultStep) {
	for _, e := range t.events {
		switch {
		case e.Kind != history.Fault || e.T >= at || e.Fault.Name == string(stepping.Death):
		case e.Fault.Step == history.FaultStart:
			open = append(open, e.Fault)
		case e.Fault.Step == history.FaultHealed:
			open = slices.DeleteFunc(open, func(f *history.FaultStep) bool { return f.ID == e.Fault.ID })
		}
	}
	return open
}

// lastOf returns the last element that matches, or nil.
func lastOf[T any](all []*T, match func(*T) bool) *T {
	for _, one := range slices.Backward(all) {
		if match(one) {
			return one
		}
	}
	return nil
}

func isExit(e *history.Event) bool { return e.Kind == history.Exit }

func isSuccess(e *history.Event) bool { return e.Kind == history.Return && e.Result == history.OK }

func isGrant(e *history.Event) bool { return isSuccess(e) && e.Do == history.Acquire }

func (t *Trace) took(answer *history.Event) time.Duration { return answer.T - t.calls[answer.Op].T }
