package bug

import (
	"slices"
	"time"

	"lockchaos/checker"
	"lockchaos/explore/internal/stepping"
	"lockchaos/history"
)

// Guess is a bug that may explain a finding.
type Guess struct {
	Name string `json:"name"`
	// Mute names the wrong step. The guess holds if the finding goes when that step has no effect. It is nil for a
	// step that is missing, and for a wrong answer.
	Mute *stepping.StepID `json:"mute,omitempty"`
	// Note is the event that shows the wrong step in a trace, or 0.
	Note int64 `json:"note,omitempty"`
}

// assumptions has the deviations that break only a lock whose design relies on something.
var assumptions = map[stepping.Kind]wrong{
	stepping.ClockAhead: trustsClock, stepping.ClockBehind: trustsClock, stepping.TimeZone: trustsZone, stepping.Pooler: trustsSession,
}

// TestsDesign reports whether all harm after a deviation counts as one bug.
func TestsDesign(k stepping.Kind) bool { return assumptions[k] != "" }

// mostTests limits the guesses with a step, because each costs a run.
const mostTests = 3

// Guesses returns the bugs that may explain a finding, the likeliest first. Only the last needs no test.
func Guesses(r *stepping.Result, f *checker.Finding) (all []Guess) {
	if w := assumptions[r.Hit.Kind]; w != "" {
		return []Guess{{Name: nameOf("lock", w)}}
	}
	x := newFailure(r, f)
	for _, s := range x.suspects() {
		name := x.wrongStep(s)
		isNew := !slices.ContainsFunc(all, func(g Guess) bool { return g.Name == name })
		if name != "" && isNew && len(all) < mostTests {
			all = append(all, Guess{Name: name, Mute: &s.ID, Note: s.Note})
		}
	}
	return append(all, Guess{Name: x.missingStep()})
}

// suspects returns the steps in the order of their tests. Without the server's log, any release is a suspect, and the
// failure also goes if a correct one has no effect. So the steps that came late or ran again go first there.
func (x *failure) suspects() []*stepping.Step {
	if stepping.Observed(x.Can) {
		return x.ran
	}
	var odd, usual []*stepping.Step
	for _, s := range x.ran {
		if x.isLate(s) || x.ranBefore(s) {
			odd = append(odd, s)
		} else {
			usual = append(usual, s)
		}
	}
	return append(odd, usual...)
}

// failure is a finding with the schedule that shows it.
type failure struct {
	*stepping.Result
	*checker.Finding
	events         []history.Event
	ttl            time.Duration
	end            int64            // the last event of the evidence
	ran            []*stepping.Step // the commands that could write until then, in the order of their runs
	calls, returns map[int64]*history.Event
	renewalShapes  map[string]bool
}

func newFailure(r *stepping.Result, f *checker.Finding) *failure {
	x := &failure{Result: r, Finding: f, events: r.History.Events, ttl: r.History.Header.TTL, calls: map[int64]*history.Event{}, returns: map[int64]*history.Event{}}
	for i := range x.events {
		e := &x.events[i]
		switch e.Kind {
		case history.Call:
			x.calls[e.Op] = e
		case history.Return:
			x.returns[e.Op] = e
		}
		if e.T <= f.At || slices.Contains(f.Events, e.Seq) {
			x.end = e.Seq
		}
	}
	for _, s := range r.Steps {
		if s.Ran && s.Writes && s.After <= x.end {
			x.ran = append(x.ran, s)
		}
	}
	slices.SortStableFunc(x.ran, func(a, b *stepping.Step) int { return int(a.RanAt - b.RanAt) })
	x.findRenewals()
	return x
}

func (x *failure) is(ids ...string) bool { return slices.Contains(ids, x.ID) }

func (x *failure) hitBy(kind stepping.Kind) bool {
	return slices.ContainsFunc(x.Hits, func(h stepping.Hit) bool { return h.Kind == kind })
}

// client returns the client of a host. Threads share one.
func (x *failure) client(host string) int {
	for _, s := range x.Steps {
		if s.Host == host {
			return s.Client
		}
	}
	return 0 // a thread without a command belongs to the first host
}

// last returns the latest event of the evidence or before it that matches, or nil.
func (x *failure) last(match func(*history.Event) bool) *history.Event {
	for i := x.end - 1; i >= 0; i-- {
		if match(&x.events[i]) {
			return &x.events[i]
		}
	}
	return nil
}

// cites returns the first event of the evidence that matches, or nil.
func (x *failure) cites(match func(*history.Event) bool) *history.Event {
	for _, seq := range x.Events {
		if e := &x.events[seq-1]; match(e) {
			return e
		}
	}
	return nil
}

func isExit(e *history.Event) bool { return e.Kind == history.Exit }

func isGrant(e *history.Event) bool {
	return e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK
}
