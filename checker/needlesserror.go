package checker

import (
	"fmt"
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// needless-error: In `explore`, a call of the client returned an error although no fault had happened yet. An error is
// ignored if it may be a timeout, or if it is the client's normal way to report a refusal. Only the first error is
// reported for each kind of call, such as acquire or release.
func (d *detector) needlessErrors(l *facts.Lock) {
	if !d.r.History.Header.Stepped {
		return
	}
	told := map[history.Do]bool{}
	for _, o := range d.r.Ops {
		if o.Call.Lock != l.Name || !raised(o) || told[o.Call.Do] {
			continue
		}
		mayBeTimeout := o.Took() > d.r.Tolerance.Delay || d.r.Stalls.During(o, "") > 0
		if mayBeTimeout || disturbedBefore(d.r, o.Call.Host, o.Ret) || !owesAnswer(d.r, l, o) {
			continue
		}
		told[o.Call.Do] = true
		d.add(clue{ID: NeedlessError, At: o.Ret.T, Events: seqs(o.Call, o.Ret)}, func(j *judge) string {
			return fmt.Sprintf("the %s of %s failed at %s, without any fault: %s", o.Call.Do, o.Call.Host, j.at(o.Ret), o.Ret.Text)
		})
	}
}

func raised(o *facts.Op) bool {
	if o.Ret == nil || o.Ret.Code == history.CodeUnsupported || o.Ret.Code == history.CodeNoAnswer {
		return false
	}
	return o.Result() == history.Failed || o.Result() == history.Unknown
}

// owesAnswer reports whether a call had to get a clear answer. Otherwise its error may be the library's way to say no.
func owesAnswer(r *facts.Run, l *facts.Lock, o *facts.Op) bool {
	if o.Call.Do != history.Acquire {
		return slices.ContainsFunc(l.Grants, func(g *facts.Grant) bool {
			return g.Call().Op == o.Call.Grant && g.PromisedAt(facts.Pos(o.Call)-1)
		})
	}
	holds := func(g *facts.Grant) bool {
		released := g.Released() && g.Releases[0].Ret.Seq < o.Call.Seq
		return g.Call().Seq < o.Ret.Seq && !released
	}
	competes := func(other *facts.Op) bool {
		return other != o && other.Call.Seq < o.Ret.Seq && r.ReturnPos(other) > facts.Pos(o.Call)
	}
	refusedAlike := func(other *facts.Op) bool { return other.Result() == history.Refused && other.Call.Wait == o.Call.Wait }
	mayBeRefusal := slices.ContainsFunc(l.Grants, holds) && !slices.ContainsFunc(l.Acquires, refusedAlike)
	return !mayBeRefusal && !slices.ContainsFunc(l.Acquires, competes)
}
