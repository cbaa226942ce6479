package tally

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/plural"
)

// This file says whether the workers got the lock until the end of a run.

// givenUp returns the step at which the runner gave up the run, or nil.
func (c *analyser) givenUp() *history.Event {
	if i := slices.IndexFunc(c.r.Faults, func(f *facts.Fault) bool { return f.ID == history.Deadline }); i >= 0 {
		return c.r.Faults[i].Steps[0]
	}
	return nil
}

// shortage returns the first event by which the harness says that the run proves nothing, or nil.
func (c *analyser) shortage() *history.Event {
	if i := slices.IndexFunc(c.History.Events, func(e history.Event) bool { return e.Kind == history.Shortage }); i >= 0 {
		return &c.History.Events[i]
	}
	return nil
}

// end returns the time at which the workers had stopped.
func (c *analyser) end() time.Duration {
	if e := c.givenUp(); e != nil {
		return e.T
	}
	return c.r.End().T
}

// stuckTime is the time without work that makes a lock stuck. A slow run may reach its deadline in a shorter outage.
func (c *analyser) stuckTime() time.Duration {
	const leases = 12
	return min(leases*c.ttl(), cmp.Or(c.patience, facts.Forever)) * 3 / 4
}

// ending is empty if each worker got the lock until the end.
type ending struct {
	isStuck bool
	// waiting has the workers that had been without the lock for long, and still asked for it.
	waiting []string
	// kept is the key that kept them out, if it has outlived each release of a worker that still works.
	kept *facts.Tenure
	// doubt is set if a busy machine or a lost server may be the reason. Under load, the timeouts of a library can fail each acquire.
	doubt string
}

func (c *analyser) findEnding() (x ending) {
	if c.CutShort || len(c.meter.Holds) == 0 || c.outlastsEachLease() { // a lock that never worked is not set up
		return x
	}
	if c.givenUp() == nil {
		return c.findStarvation()
	}
	if e := c.shortage(); e != nil {
		return ending{doubt: e.Text}
	}
	for _, f := range c.faults {
		mayHaveKilled := f.strike().Start != nil && f.strike().Does(history.EndsNode)
		if e := f.flaw(); mayHaveKilled && e != nil && e.T > c.lastWork() {
			return ending{doubt: "a fault of chaos failed, and no work followed: " + e.Fault.Proof}
		}
	}
	end := c.end()
	quiet := end - c.stuckTime()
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
	for _, t := range c.lock.Grants[len(c.lock.Grants)-1].Tenures {
		if !c.isRandom && !x.isStuck && x.waiting != nil && len(t.Grants) > 1 && t.Grants[0].Got() < quiet {
			x.kept = t
		}
	}
	switch stalled := c.r.LongestStall(quiet, end); {
	case stalled <= (end-quiet)/10:
		return x
	case c.hasStuckFence(c.lastWork(), end): // the resource has proven that, however busy the machine was
		return ending{}
	default:
		return ending{doubt: fmt.Sprintf("the workers made no progress, but the busy machine kept a process waiting for %s", duration.Seconds(stalled))}
	}
}

// findStarvation is for a run without faults, which waits for nobody at its end. An unfair lock may keep a worker waiting
// for long. So only the time counts in which the lock was free, and it must be far longer than in any wait that ended.
func (c *analyser) findStarvation() (x ending) {
	if len(c.faults) > 0 || c.isOnUsersServer() {
		return x
	}
	const suspicious, certain = 4, 10
	taken, longest := c.takenTimes(), outage.Prompt/2
	waits := map[string]period{}
	for _, o := range c.lock.Acquires {
		wait, isWaiting := waits[o.Call.Host]
		if !isWaiting {
			wait = period{From: o.Call.T, To: o.Call.T}
		}
		longest = max(longest, c.asked(o)-wait.To) // the pause between two tries
		wait.To = cmp.Or(o.Ret, o.Call).T
		waits[o.Call.Host] = wait
		if o.Result() == history.OK {
			longest = max(longest, taken.Outside(wait).Length())
			delete(waits, o.Call.Host)
		}
	}
	var unlucky []string
	for _, worker := range slices.SortedFunc(maps.Keys(waits), byNumber) {
		wait := waits[worker]
		free := taken.Outside(wait).Length() - c.r.LongestStall(wait.From, wait.To)
		if free > certain*longest {
			x.waiting = append(x.waiting, worker)
		} else if free > suspicious*longest {
			unlucky = append(unlucky, worker)
		}
	}
	if x.waiting == nil && unlucky != nil {
		x.doubt = c.starvedWords(unlucky, NumberedTry{}) + ". That may be chance: use a longer --for"
	}
	return x
}

// judgeEnding finds the one problem that explains a run without a regular end.
func (c *analyser) judgeEnding(n *Counts) {
	starved := slices.DeleteFunc(slices.Clone(c.ending.waiting), func(worker string) bool { return c.lastGrant[worker] != nil })
	switch {
	case c.ending.doubt != "":
		n.Stranded, n.Service = nil, nil
		n.Gap = c.problem(c.ending.doubt)
	case c.ending.kept != nil: // a mistake
	case n.Stranded != nil, slices.ContainsFunc(c.faults, func(f *fault) bool { return f.failedEnd() != nil }): // see gap
	case c.ending.isStuck:
		n.Stuck = c.problem(c.stuckWords(n.LastTry))
	case len(starved) > 0:
		n.Gap = c.problem(plural.List(starved, "and") + " never got the lock, so the holders had too few rivals")
	case len(c.ending.waiting) > 0:
		n.Stuck = c.problem(c.starvedWords(c.ending.waiting, n.LastTry))
	case c.givenUp() != nil && n.Added > 0 && !c.CutShort && !n.LastTry.StuckFence:
		n.Gap = c.problem("the run was given up: " + c.givenUp().Fault.Proof)
	}
}

func (c *analyser) stuckWords(last NumberedTry) string {
	return fmt.Sprintf("the lock stayed stuck: nobody could work%s. The last job ended at %s, and we waited %.0f s%s",
		c.afterTry(last, c.lastWork()), duration.Seconds(c.lastWork()), (c.end() - c.lastWork()).Seconds(), c.onLastError()+c.onSentinels())
}

func (c *analyser) starvedWords(workers []string, last NumberedTry) string {
	const most = 5
	var grants []string
	latest := time.Duration(0)
	for _, worker := range workers {
		if g := c.lastGrant[worker]; g != nil {
			grants, latest = append(grants, worker+" at "+duration.Seconds(g.Got())), max(latest, g.Got())
		}
	}
	if grants == nil {
		return plural.List(workers, "and") + " never got the lock"
	}
	return fmt.Sprintf("%s never got the lock again%s. The run lasted %s. Last grants: %s%s", plural.List(workers, "and"), c.afterTry(last, latest),
		duration.Seconds(c.end()), strings.Join(grants[:min(most, len(grants))], ", "), c.onLastError(workers...)+c.onSentinels())
}

// onLastError returns sentences that follow another one, without the last full stop. It returns "" unless the last
// answer to an acquire was an error. With workers, only their acquires count.
func (c *analyser) onLastError(workers ...string) string {
	for _, o := range slices.Backward(c.lock.Acquires) {
		switch {
		case workers != nil && !slices.Contains(workers, o.Call.Host):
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

// onSentinels returns a further sentence if the Sentinels have last announced different masters.
func (c *analyser) onSentinels() string {
	masterOf := map[string]string{}
	for _, e := range c.History.Events {
		if e.Kind == history.Master && e.Text != e.Node { // a standby announces itself
			masterOf[e.Text] = e.Node
		}
	}
	if masters := slices.Compact(slices.Sorted(maps.Values(masterOf))); len(masters) > 1 {
		return ". The Sentinels disagree about the master (" + plural.List(masters, "or") + "), which is no fault of the client: see docs/limits.md"
	}
	return ""
}

const longestError = 160

// isReadOnly matches the reply of a replica to a write, in the words of any client.
func isReadOnly(text string) bool { return strings.Contains(strings.ToLower(text), "readonly") }

// afterTry names the last fault, unless the last success was so much earlier that this fault is not the cause.
func (c *analyser) afterTry(last NumberedTry, success time.Duration) string {
	struck := slices.DeleteFunc(slices.Clone(c.faults), func(f *fault) bool { return f.start() == nil })
	isLater := func(f *fault) bool { return f.start().T > success+c.ttl()+outage.Prompt }
	switch {
	case len(struck) == 0 || isLater(struck[0]):
		return ", although no fault had struck"
	case c.isRandom:
		return " after all random faults had ended"
	case last.Kind == "" || isLater(struck[len(struck)-1]):
		return ""
	}
	return " after " + One(KindNamed(last.Kind).Noun)
}

// outlastsEachLease reports whether holders have read, and each then found after its work that its lease had ended.
func (c *analyser) outlastsEachLease() bool {
	return c.mayOverrun && len(c.meter.Holds) > 0 && len(c.lock.Resource.Writes) == 0
}
