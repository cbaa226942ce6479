package checker

import (
	"fmt"
	"slices"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file finds calls that take much less or much more time than they should. Only a stepped history
// shows that nothing was in their way.

// lockout: `explore` also reports a lockout if an acquire gives up before half of its timeout has passed.
func (d *detector) hastyWaiters(l *facts.Lock) {
	if !d.r.History.Header.Stepped {
		return
	}
	for _, o := range l.Acquires {
		hasty := o.Result() == history.Refused && o.Call.Wait >= tolerance.LeastWait*d.r.History.Header.TTL && o.Took() < o.Call.Wait/tolerance.Patience
		hindered := func(f *facts.Fault) bool { // a client may report an error, a timeout or a cancel as a refusal
			cancelled := f.Op == o.Call.Op && f.Does(history.DelaysMessages)
			return f.Acted(d.r, 0, facts.Pos(o.Ret)) && (cancelled || d.r.Lossy(f) || d.r.TimeOf(f.Until(d.r))-f.Start.T > d.r.Tolerance.LeastStall)
		}
		if !hasty || slices.ContainsFunc(d.r.Faults, hindered) {
			continue
		}
		d.add(clue{ID: Lockout, At: o.Ret.T, Count: 1, Events: seqs(o.Call, o.Ret)}, func(j *judge) string {
			return fmt.Sprintf("%s stopped waiting for %s after %s, although it was asked to wait for %s. It began to wait at %s",
				o.Call.Host, j.name(l.Name), ms(o.Took()), ms(o.Call.Wait), j.at(o.Call))
		})
	}
}

// overstay: In `explore`, an acquire waited [much longer](#tolerances) than its timeout, although no fault delayed
// it.
func (d *detector) overstays(l *facts.Lock) {
	if !d.r.History.Header.Stepped {
		return
	}
	for _, o := range l.Acquires {
		if o.Call.Wait == 0 || o.Ret == nil {
			continue
		}
		asked := (o.Call.Wait + time.Second - 1).Truncate(time.Second)
		limit := asked + max(d.r.Tolerance.Overstay, d.r.Tolerance.Overstay/2+asked/tolerance.WaitSlack)
		if o.Took() <= limit || o.Took()-d.r.Stalls.During(o, "") <= limit || disturbedBefore(d.r, o.Call.Host, o.Ret) {
			continue
		}
		d.add(clue{ID: Overstay, At: o.Ret.T, Lasted: o.Took() - o.Call.Wait, Events: seqs(o.Call, o.Ret)}, func(j *judge) string {
			return fmt.Sprintf("%s waited for %s for %s, although it was asked to wait for %s at most. It began to wait at %s",
				o.Call.Host, j.name(l.Name), ms(o.Took()), ms(o.Call.Wait), j.at(o.Call))
		})
		return
	}
}

// wedge: `explore` also reports a wedge if a call of the client never returns.
func (d *detector) hangs(l *facts.Lock) {
	end := givenUp(d.r)
	if !d.r.History.Header.Stepped || end == d.r.Last() {
		return
	}
	var calm time.Duration
	for _, f := range d.r.Faults {
		switch {
		case f.Start == nil:
		case f.Op != 0 && !f.Does(history.DelaysMessages): // it hit one command, but is healed only with the operation
			calm = max(calm, f.Start.T)
		default:
			calm = max(calm, d.r.TimeOf(f.Until(d.r)))
		}
	}
	for _, o := range d.r.Ops {
		lasted := d.r.TimeOf(end) - max(calm, o.Call.T+o.Call.Wait)
		open := o.Call.Lock == l.Name && o.Ret == nil && d.r.EndedIn(o) == nil
		if open && lasted > d.r.Tolerance.Wedge+d.r.Tolerance.Reconnect {
			d.add(clue{ID: Wedge, At: o.Call.T, Lasted: lasted, Events: seqs(o.Call)}, func(j *judge) string {
				when := "after " + ms(lasted)
				if calm > o.Call.T+o.Call.Wait {
					when = ms(lasted) + " after the last fault"
				}
				return fmt.Sprintf("the %s of %s had not returned %s. It was called at %s", o.Call.Do, o.Call.Host, when, j.at(o.Call))
			})
			return
		}
	}
}

// wedge: `explore` also reports a wedge if one call sends the same command 50 times without waiting for a reply, or
// if a waiting worker sends it to one server more than 200 times within a second.
func (d *detector) runaways(l *facts.Lock) {
	if !d.r.History.Header.Stepped {
		return
	}
	for i := range d.r.History.Events {
		note := &d.r.History.Events[i]
		if note.Kind != history.Note || note.Code != history.CodeRunaway {
			continue
		}
		for _, o := range d.r.Ops {
			if o.Call.Op == note.Op && o.Call.Lock == l.Name {
				d.add(clue{ID: Wedge, At: note.T, Events: seqs(o.Call, note)}, func(j *judge) string {
					return fmt.Sprintf("the %s of %s %s, so chaos ended the test case. It was called at %s", o.Call.Do, o.Call.Host, note.Text, j.at(o.Call))
				})
			}
		}
	}
}
