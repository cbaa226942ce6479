package tally

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/oracle"
	"lockchaos/history"
	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
	"lockchaos/report/clean"
)

// This file says how a run ended, and why it proves less than it should.

// givenUp returns the step at which the runner gave up the run, or nil.
func (c *counter) givenUp() *history.Event {
	if i := slices.IndexFunc(c.r.Faults, func(f *facts.Fault) bool { return f.ID == history.Deadline }); i >= 0 {
		return c.r.Faults[i].Steps[0]
	}
	return nil
}

// shortage returns the first event by which the harness says that the run proves nothing, or nil.
func (c *counter) shortage() *history.Event {
	if i := slices.IndexFunc(c.History.Events, func(e history.Event) bool { return e.Kind == history.Shortage }); i >= 0 {
		return &c.History.Events[i]
	}
	return nil
}

// end returns the time at which the workers had stopped.
func (c *counter) end() time.Duration {
	if e := c.givenUp(); e != nil {
		return e.T
	}
	return c.r.End().T
}

// stuckLeases is the time without work that makes a lock stuck. A slow run may reach its deadline in a shorter
// outage. The runner gives up a run after twelve leases.
const stuckLeases = 9

// ending describes a run that the runner has given up. It is empty for any other run.
type ending struct {
	isStuck bool
	// waiting has the workers that had been without the lock for long, and still asked for it.
	waiting []string
	// doubt is set if a busy machine or a lost server may be the reason. Under load, the timeouts of a library can fail each acquire.
	doubt string
}

func (c *counter) findEnding() (x ending) {
	if c.givenUp() == nil || c.CutShort || len(c.meter.Jobs) == 0 || c.outlastsEachLease() { // a lock that never worked is not set up
		return x
	}
	if e := c.shortage(); e != nil {
		return ending{doubt: e.Text}
	}
	end := c.end()
	quiet := end - stuckLeases*c.ttl()
	lastCall := map[string]*facts.Op{}
	for _, o := range c.r.Ops {
		lastCall[o.Call.Host] = o
	}
	hasFinished := false
	for _, worker := range slices.SortedFunc(maps.Keys(lastCall), byNumber) {
		o, g := lastCall[worker], c.lastGrant[worker]
		switch {
		case o.Call.Do == history.Release && o.Ret != nil && o.Ret.T < quiet:
			hasFinished = true
		case g == nil || g.Got() < quiet:
			x.waiting = append(x.waiting, worker)
		}
	}
	x.isStuck = !hasFinished && c.lastWork() < quiet
	if stalled := c.stalled(quiet, end); stalled > (end-quiet)/10 {
		return ending{doubt: fmt.Sprintf("the workers made no progress, but the busy machine kept a process waiting for %s", duration.Seconds(stalled))}
	}
	return x
}

// judgeEnding finds the one problem that explains a run without a regular end.
func (c *counter) judgeEnding(n *Counts) {
	starved := slices.DeleteFunc(slices.Clone(c.ending.waiting), func(worker string) bool { return c.lastGrant[worker] != nil })
	switch {
	case c.ending.doubt != "":
		n.Stranded, n.Service = nil, nil
		n.Gap = c.problem(c.ending.doubt)
	case n.Stranded != nil, slices.ContainsFunc(c.faults, func(f *fault) bool { return f.failedEnd() != nil }): // see gap
	case c.ending.isStuck:
		n.Stuck = c.problem(c.stuckWords(n.LastTry))
	case len(starved) > 0:
		n.Gap = c.problem(plural.List(starved, "and") + " never got the lock, so the holders had too few rivals")
	case len(c.ending.waiting) > 0:
		n.Stuck = c.problem(plural.List(c.ending.waiting, "and") + " never got the lock again" + c.afterTry(n.LastTry))
	case c.givenUp() != nil && n.Added > 0 && !c.CutShort && !n.LastTry.StuckFence:
		n.Gap = c.problem("the run was given up: " + c.givenUp().Fault.Proof)
	}
}

func (c *counter) stuckWords(last Try) string {
	return fmt.Sprintf("nobody could work%s. We waited %.0f s%s", c.afterTry(last), (c.end() - c.lastWork()).Seconds(), c.onLastError())
}

// onLastError returns sentences that follow another one, without the last full stop. It returns "" unless the last
// answer to an acquire was an error.
func (c *counter) onLastError() string {
	for _, o := range slices.Backward(c.lock.Acquires) {
		switch {
		case o.Ret == nil, o.Ret.Code == history.CodeNoAnswer: // that error is ours
		case o.Result() == history.OK || o.Result() == history.Refused || o.Ret.Text == "":
			return ""
		case c.r.FailsOver() && isReadOnly(o.Ret.Text):
			return fmt.Sprintf(". The client of %s stayed on the old master. Its last error was %q", o.Call.Host, clean.Line(o.Ret.Text, longestError))
		default:
			return fmt.Sprintf(". The last error of the client was %q", clean.Line(o.Ret.Text, longestError))
		}
	}
	return ""
}

const longestError = 160

// isReadOnly matches the reply of a replica to a write, in the words of any client.
func isReadOnly(text string) bool { return strings.Contains(strings.ToLower(text), "readonly") }

func (c *counter) afterTry(last Try) string {
	if c.isRandom {
		return " after all random faults had ended"
	}
	if last.Kind == "" {
		return ", although no fault had struck"
	}
	return " after " + One(KindNamed(last.Kind).Noun)
}

// outlastsEachLease reports whether holders have read, and each then found after its work that its lease had ended.
func (c *counter) outlastsEachLease() bool {
	return c.MayOverrun && len(c.meter.Jobs) > 0 && len(c.lock.Resource.Writes) == 0
}

// gap says why a run proves less than it should, or returns "".
func (c *counter) gap(n *Counts) string {
	if e := c.shortage(); e != nil {
		return e.Text
	}
	switch x := c.lock.Resource; {
	case n.Holders == oracle.AnswerUnknown || n.Data == oracle.AnswerUnknown:
		return "Porcupine gave up"
	case c.CutShort:
		return ""
	case n.Added == 0 && c.outlastsEachLease():
		return fmt.Sprintf("no worker wrote, because --work outlasted each lease of %s. Use a shorter --work, a longer --ttl, or a lock that renews its lease, "+
			"such as single:watchdog=true", duration.Exact(c.ttl()))
	case n.Added == 0:
		return "the resource accepted no write: " + slices.Concat(c.Verdict.Reasons, []string{"nobody wrote"})[0]
	case x.Final == nil || len(x.Accepted) == 0:
		return "the log of the resource is missing"
	case x.Final.Value != x.Accepted[len(x.Accepted)-1].Event.Value && !x.Expires:
		return "the final value of the resource differs from its last write"
	case !c.r.ByClaims() && !c.r.Kept(c.lock.Name):
		return "no server ever showed the lock"
	case c.worksWithoutServer():
		return "workers got the lock while its only server was away, so the lock is not on that server"
	case !c.isStaging() && c.move() == nil && c.hasSlowRivals():
		return fmt.Sprintf("the free lock usually waited %s for a rival, so no rival asked in time", duration.Seconds(c.usualHandover()))
	}
	for _, f := range c.faults {
		isHarmless := c.isRandom && c.givenUp() == nil // other faults often hide the end, and each worker has worked again
		if e := f.failedEnd(); e != nil && !isHarmless {
			return fmt.Sprintf("%s did not end as it should: %s", One(f.kind.Noun), cmp.Or(e.Fault.Proof, "nothing was observed"))
		}
	}
	return ""
}
