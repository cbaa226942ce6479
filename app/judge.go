package app

import (
	"cmp"
	"fmt"
	"html/template"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/timeline"
	"lockchaos/report/clean"
)

// Verdict sums up an Answer in a word or two.
type Verdict string

const (
	Needed    Verdict = "needed"     // the tests fail without the lock
	NotFenced Verdict = "not fenced" // the fault damages data, or a release deletes a rival's lock
	Fenced    Verdict = "fenced"     // the resource refuses stale writes
	Untested  Verdict = "untested"   // stale writes were accepted, and no test failed
	Harmless  Verdict = "no harm"    // the application never wrote without the lock
	NoAnswer  Verdict = "no answer"
)

// Answer is the result of one experiment for one kind of lock.
type Answer struct {
	Fault    Fault    `json:"fault"`
	Lock     string   `json:"lock"`
	Verdict  Verdict  `json:"verdict"`
	Evidence []string `json:"evidence"` // in full sentences
	Advice   string   `json:"advice"`

	Picture template.HTML     `json:"-"`
	Moments []timeline.Moment `json:"-"`
	History string            `json:"history,omitempty"` // the name of a file
	result  *Result

	Hits      int `json:"hits"`      // how often the fault hit the lock
	Together  int `json:"together"`  // holds that began while somebody else had the lock
	Accepted  int `json:"accepted"`  // stale writes that took effect, or without effect if their transaction changed other data
	Refused   int `json:"refused"`   // stale writes that changed nothing
	Alone     int `json:"alone"`     // writes while nobody had the lock
	Blocked   int `json:"blocked"`   // writes that were delayed while a rival waited for the database
	Impatient int `json:"impatient"` // clients that disconnected before a delayed reply
	Destroyed int `json:"destroyed"` // releases that deleted a rival's lock
}

// judge returns the answer for one kind of lock. It checks whether two owners had the lock at once,
// whether a stale write was accepted, and whether a test failed. A failed test alone proves no
// damage, because the test may check only the lock itself.
func judge(r *Result, kind *Kind) Answer {
	a := Answer{
		Fault: r.Fault, Lock: kind.Pattern, Together: countOverlaps(r.Holds, kind.Pattern),
		Hits: r.Hits[kind.Pattern], Destroyed: r.Destroyed[kind.Pattern],
		Impatient: r.Impatient[kind.Pattern], result: r,
	}
	holds := map[string][]*Hold{} // by key of the lock
	for _, h := range r.Holds {
		holds[h.Key] = append(holds[h.Key], h)
	}
	ignored := ""
	for _, w := range r.Writes {
		if keyPattern(w.Lock) == kind.Pattern && !w.Accepted.IsZero() && !held(holds[w.Lock], w) {
			a.Alone++
		}
		switch {
		case keyPattern(w.Lock) != kind.Pattern || w.Unknown:
		case w.Blocked:
			a.Blocked++
		case w.Stale && w.Ignored != "":
			a.Accepted++
			ignored = w.Ignored
		case !w.Stale:
		case w.Accepted.IsZero():
			a.Refused++
		default:
			a.Accepted++
		}
	}
	if ignored != "" {
		a.say("After a write that changed nothing, the application went on: %s.", clean.Line(ignored, 80))
	}
	if r.Fault == NoLock || r.Fault == Expire {
		a.Verdict, a.Advice = a.judgeOverlap(r.Failed, kind)
	} else {
		a.Verdict, a.Advice = a.judgeDisturbed(r.Failed, kind)
	}
	if len(r.Unseen) > 0 {
		a.say("Not all writes were seen. %s.", r.Unseen[0])
		if a.Verdict == Fenced || a.Verdict == Harmless || a.Advice == noWrongWrite {
			a.Verdict, a.Advice = NoAnswer, "A write that was not seen may have damaged the data."
		}
	}
	return a
}

// held reports whether somebody held the lock when the application sent w. It ignores a hold that
// its owner does not know of.
func held(holds []*Hold, w *Write) bool {
	return slices.ContainsFunc(holds, func(h *Hold) bool { return !h.ghost && h.inside(w.Came) })
}

// judgeOverlap judges an experiment in which two owners can have the lock at once.
func (a *Answer) judgeOverlap(failed bool, kind *Kind) (Verdict, string) {
	stale := a.Accepted + a.Refused
	switch {
	case a.Fault == Expire && !kind.expires():
		return NoAnswer, "This lock has no TTL, so a pause does not end it. But if its holder dies, nobody gets it any more."
	case !kind.Contended, stale == 0 && kind.Refused == 0:
		return NoAnswer, fmt.Sprintf("%s, but two clients never wanted this lock at the same time. Add a test in which they do.", count(len(kind.Holds), "hold", "holds"))
	case len(kind.Guards) == 0:
		return a.judgeWithoutWrites(failed)
	case stale == 0 && a.Blocked > 0 && !failed:
		a.say("%s delayed, and the database made the rival wait meanwhile.", count(a.Blocked, "write was", "writes were"))
		return Fenced, "The data stays right without the lock, because the database locks it too."
	case stale == 0:
		return NoAnswer, "No rival changed the data while a write waited."
	}
	if a.Fault == NoLock {
		a.say("%s sent after a rival had changed the data: %s.", count(stale, "write was", "writes were"), a.fate())
	} else {
		a.say("%s sent by holders that had lost the lock to a rival: %s.", count(stale, "write was", "writes were"), a.fate())
	}
	untried := a.result.neverStale(kind)
	switch {
	case a.Accepted == 0 && failed:
		return NoAnswer, "Yet a test failed. It may check the lock itself, or not expect a refused write."
	case a.Accepted == 0:
		return Fenced, "The data stays right without the lock."
	case !failed && a.Refused > 0 && len(kind.Guards) > 1:
		return NoAnswer, "No test failed. Check whether the accepted writes are harmless, such as taking a fencing token."
	case !failed && untried != "":
		a.say("This write never came late: %s.", shorten(untried))
		return NoAnswer, "No test failed, but that write may still need the lock. The accepted writes may only prepare it, such as taking a fencing token."
	case !failed:
		return Untested, "No test failed. Either this lock is not needed for correctness, or no test checks it."
	case a.Fault == NoLock:
		return Needed, "This lock is needed, and your tests cover it."
	}
	return NotFenced, "A holder that pauses for longer than the TTL still writes, and a test fails. Make the write conditional. If the test fails only because work was done twice, the data may still be correct."
}

// neverStale returns the text of a protected write that was never stale in this run, or "".
func (r *Result) neverStale(kind *Kind) string {
	for _, g := range kind.Guards {
		if !slices.ContainsFunc(r.Writes, func(w *Write) bool { return w.Stale && w.Text == g.Text }) {
			return g.Text
		}
	}
	return ""
}

// judgeWithoutWrites judges an experiment for a lock that protects something outside of Redis and
// PostgreSQL. No write could be delayed, so the experiment paused the process of the holder.
func (a *Answer) judgeWithoutWrites(failed bool) (Verdict, string) {
	if a.Fault == Expire && a.Hits > 0 {
		a.say("%s, a holder was paused, and a rival got the lock meanwhile.", count(a.Hits, "time", "times"))
	}
	a.say("This lock protects no write to Redis or PostgreSQL that was seen.")
	if strings.Contains(a.Lock, "*") {
		a.say("A write must contain a value from the key of the lock. A hash of the value does not match.")
	}
	switch {
	case a.Fault == Expire && a.Hits == 0:
		return NoAnswer, "No rival finished its work while a holder was paused. Threads of one process are paused together, so each worker needs its own process."
	case a.Together == 0:
		return NoAnswer, "Two owners at once were not seen."
	case !failed:
		return NoAnswer, "No test failed, but it is unknown whether a write came late."
	case a.Fault == NoLock:
		return NoAnswer, "A test failed. If it checks the data, this lock is needed."
	}
	return NoAnswer, "A test failed. If it checks the data, a pause longer than the TTL damages the data."
}

// judgeDisturbed judges an experiment that disturbs the commands of the lock.
func (a *Answer) judgeDisturbed(failed bool, kind *Kind) (Verdict, string) {
	if a.Hits == 0 {
		if a.Fault == SlowAcquire && len(kind.Holds) > 0 && kind.Holds[0].Lease > longestLease {
			return NoAnswer, fmt.Sprintf("The TTL of %v is too long to wait for its end.", kind.Holds[0].Lease.Round(time.Second))
		}
		if a.Fault == SlowAcquire && !kind.expires() {
			return NoAnswer, "This lock has no TTL, so no reply comes too late."
		}
		if a.Impatient > 0 {
			a.say("%s, the client gave up before the delayed reply came.", count(a.Impatient, "time", "times"))
			return a.judgeAfterFault(failed, kind)
		}
		if a.Fault == RedisDown {
			return NoAnswer, "No client asked for this lock at a time when an outage could begin."
		}
		return NoAnswer, "The lock was not used in this run."
	}
	hits := count(a.Hits, "time", "times")
	switch a.Fault {
	case LostAnswer:
		a.say("%s, an owner got the lock, but the reply was lost.", hits)
	case Steal:
		a.say("%s, a rival had the lock when its old owner released or extended it.", hits)
	case SlowAcquire:
		a.say("%s, the reply reached the owner only after the lease had ended.", hits)
	case LostRelease:
		a.say("%s, the release did not reach Redis.", hits)
	case RedisDown:
		a.say("Redis was down for %v.", outage)
	}
	if a.Destroyed > 0 {
		a.say("%s deleted the lock of the rival.", count(a.Destroyed, "release", "releases"))
		return NotFenced, "Compare the owner and delete the key in one script."
	}
	return a.judgeAfterFault(failed, kind)
}

// excuseFailure judges a failed test again if the same tests pass without any lock. Then the data
// does not need the lock: the test failed because a lock command reported that the lock was lost.
func (a *Answer) excuseFailure() {
	switch stale := a.Accepted + a.Refused + a.Blocked; {
	case a.Destroyed > 0, a.Verdict == NoAnswer && len(a.result.Unseen) > 0, a.Hits == 0 && stale == 0:
		return
	case a.Accepted > 0 || a.Alone > 0:
		a.Verdict = Untested
	case stale > 0:
		a.Verdict = Fenced
	default:
		a.Verdict = Harmless
	}
	a.Advice = "Without this lock, the tests pass. So this failure does not come from two owners at once."
}

// useNoLockResult corrects the verdict if the resource refused all stale writes in the run without
// any lock. Then writes without the lock do no harm.
func (a *Answer) useNoLockResult(fenced bool) {
	if fenced && a.Verdict == Untested && a.Accepted == 0 {
		a.Verdict, a.Advice = Fenced, "As the run without this lock shows, the data stays right."
	}
}

const noWrongWrite = "A test failed, but no wrong write was seen. Its output is in the report: an error may be the right reaction."

// judgeAfterFault judges how the application behaved after the fault.
func (a *Answer) judgeAfterFault(failed bool, kind *Kind) (Verdict, string) {
	stale := a.Accepted + a.Refused
	if stale > 0 {
		a.say("%s sent without the lock, after a rival had changed the data: %s.", count(stale, "write was", "writes were"), a.fate())
	}
	switch {
	case len(kind.Guards) == 0:
		return NoAnswer, "This lock protects no write to Redis or PostgreSQL that was seen."
	case stale == 0 && a.Alone > 0:
		a.say("%s sent while nobody had the lock.", count(a.Alone, "write was", "writes were"))
		if failed && a.Fault != RedisDown { // an error about Redis does not mean wrong data
			return NotFenced, "The application goes on without the lock, and a test failed."
		}
		if failed {
			return NoAnswer, "The application goes on without the lock, and a test failed. The cause may be wrong data, or an error from Redis."
		}
		return Untested, "The application goes on without the lock. No rival wrote at that time."
	case a.Refused > 0 && a.Accepted == 0 && !failed:
		return Fenced, "The data stays right without the lock."
	case a.Accepted > 0 && failed:
		return NotFenced, "The application goes on without the lock."
	case a.Accepted > 0:
		return Untested, "The application goes on without the lock, and no test failed."
	case failed:
		return NoAnswer, noWrongWrite
	}
	return Harmless, "The application did not write without the lock."
}

// ID identifies the answer on a page.
func (a Answer) ID() string { return strings.TrimSuffix(a.History, ".jsonl") }

// Tone is the CSS class for the colour of the verdict.
func (a Answer) Tone() string {
	switch a.Verdict {
	case NotFenced:
		return "violated"
	case Fenced, Harmless:
		return "safe"
	}
	return "inconclusive"
}

func (a *Answer) say(format string, args ...any) {
	a.Evidence = append(a.Evidence, fmt.Sprintf(format, args...))
}

// fate says whether the stale writes were accepted or refused.
func (a *Answer) fate() string {
	switch {
	case a.Refused == 0 && a.Accepted == 1:
		return "it was accepted"
	case a.Refused == 0:
		return "all were accepted"
	case a.Accepted == 0:
		return "none had an effect"
	}
	return fmt.Sprintf("%d had an effect, %d did not", a.Accepted, a.Refused)
}

// countOverlaps counts the holds on one kind of lock that began while somebody else had the same
// lock. It also counts all later holds on a lock that the experiment took away from an owner.
func countOverlaps(holds []*Hold, pattern string) int {
	last := map[string][]*Hold{}
	n := 0
	for _, h := range slices.SortedFunc(slices.Values(holds), func(a, b *Hold) int { return a.From.Compare(b.From) }) {
		if keyPattern(h.Key) != pattern {
			continue
		}
		inside := slices.DeleteFunc(last[h.Key], func(o *Hold) bool { return o.End != Taken && !o.inside(h.From) })
		if len(inside) > 0 {
			n++
		}
		last[h.Key] = append(inside, h)
	}
	return n
}

func count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// worst returns the lock of a kind that has the most stale writes. If no lock has stale writes, it
// returns the lock with the most holds.
func (r *Result) worst(pattern string) string {
	weight := map[string]int{}
	for _, h := range r.Holds {
		weight[h.Key]++
	}
	for _, w := range r.Writes {
		if w.Stale {
			weight[w.Lock] += len(r.Holds)
		}
	}
	var worst string
	for _, key := range slices.Sorted(maps.Keys(weight)) {
		if keyPattern(key) == pattern && (worst == "" || weight[key] > weight[worst]) {
			worst = key
		}
	}
	return worst
}

// Judge returns an answer for each lock of the application.
func Judge(r *Result) []Answer {
	var list []Answer
	for _, k := range r.known.Locks {
		list = append(list, judge(r, k))
	}
	slices.SortFunc(list, func(a, b Answer) int { return cmp.Compare(a.Lock, b.Lock) })
	return list
}
