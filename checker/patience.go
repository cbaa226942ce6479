package checker

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/history"
)

// This file finds calls that take much less or much more time than they should. Only a stepped history
// shows that nothing was in their way.

// hastyWaiters finds waiting acquires that were refused in the first half of their time.
func (j *judge) hastyWaiters(l *facts.Lock) {
	if !j.r.History.Header.Stepped {
		return
	}
	for _, o := range l.Acquires {
		if o.Result() != history.Refused || o.Call.Wait < 2*j.r.History.Header.TTL || o.Took() >= o.Call.Wait/2 { // a shorter wait may be rounded down to 0 s
			continue
		}
		if slices.ContainsFunc(j.r.Faults, func(f *facts.Fault) bool {
			return f.Acted(j.r, 0, facts.Pos(o.Ret)) && (j.r.Lossy(f) || j.r.TimeOf(f.Until(j.r))-f.Start.T > j.r.Tolerance.LeastStall)
		}) {
			continue // a client may report an error or a timeout as a refusal
		}
		j.add(Finding{
			ID: Lockout, Lock: l.Name, At: o.Ret.T, Count: 1, Events: seqs(o.Call, o.Ret),
			Words: fmt.Sprintf("%s stopped waiting for %s after %s, although it was asked to wait for %s. It began to wait at %s",
				o.Call.Host, j.name(l.Name), ms(o.Took()), ms(o.Call.Wait), j.at(o.Call)),
		})
	}
}

// hangs finds a call that was still open when its schedule was given up, long after the last fault.
func (j *judge) hangs(l *facts.Lock) {
	end := j.givenUp()
	if !j.r.History.Header.Stepped || end == j.r.Last() || j.wedged() {
		return
	}
	var calm time.Duration
	for _, f := range j.r.Faults {
		switch {
		case f.Start == nil:
		case f.Op != 0 && !f.Does(history.DelaysMessages): // it hit one command, but is healed only with the operation
			calm = max(calm, f.Start.T)
		default:
			calm = max(calm, j.r.TimeOf(f.Until(j.r)))
		}
	}
	for _, o := range j.r.Ops {
		lasted := j.r.TimeOf(end) - max(calm, o.Call.T+o.Call.Wait)
		if o.Call.Lock == l.Name && o.Ret == nil && j.r.EndedIn(o) == nil && lasted > j.r.Tolerance.Wedge+j.r.Tolerance.Reconnect {
			j.add(Finding{
				ID: Wedge, Lock: l.Name, At: o.Call.T, Lasted: lasted, Events: seqs(o.Call),
				Words: fmt.Sprintf("the %s of %s never returned, although no fault was active for %s. It was called at %s", o.Call.Do, o.Call.Host, ms(lasted), j.at(o.Call)),
			})
			return
		}
	}
}
