package stepping

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"time"

	"lockchaos/internal/commands/explore/effect"
	"lockchaos/internal/history"
	"lockchaos/internal/history/lockkey"
	"lockchaos/internal/history/tolerance"
)

// Baseline is what a schedule without deviations shows about the design of a lock.
type Baseline struct {
	// Unreadable says why the key of the lock does not tell its holder. It is empty if the key does.
	Unreadable string
	// Unseen is as in Result.
	Unseen bool
	// OtherKeys are the keys that the hosts wrote in place of the expected one, in the form of Subject.Key.
	OtherKeys []string
	// Waits is set if an acquire has waited, although the host announces no wait.
	Waits bool
	// Poll is the longest pause between two of its tries.
	Poll time.Duration
	// InSession is set if a session of PostgreSQL has kept a grant.
	InSession bool
	// Hold is the result of LongHold, and Held the length of its work.
	Hold Hold
	Held time.Duration
	// OwnerIsProcess is set if the owner value has only the name of the machine, and a number that never changes.
	OwnerIsProcess bool
	// Expiry is the time to live of the key at the first grant, or 0 if the record has none.
	Expiry time.Duration
	// Rival is the result of Job.RivalAfter.
	Rival Rival
}

// Hold says what becomes of a lock during long work.
type Hold int

const (
	HoldAsReported Hold = iota // the host extends it, or reports no end
	HoldExpires
	HoldOutlasts // it is renewed in the background, or keeps a rival out to the end
	HoldMeddled  // it keeps a rival out to the end, but only that rival has written meanwhile
)

// Rival says how the rival of a dead holder has found the lock.
type Rival int

const (
	RivalUnsure Rival = iota // a call has failed, or the lock has no lease
	RivalKeptOut
	RivalGotIn
)

// RivalLatency is the most time that a rival needs for a free lock.
const RivalLatency = 20 * time.Millisecond

// longestRealPause limits Job.RivalAfter in real time, in leases.
const longestRealPause = 2

// pause lasts until Job.RivalAfter.
var pause = act{do: "pause"}

// lastRival returns the programs for Job.RivalAfter.
func lastRival(can history.Abilities) callers {
	c := written("", times(max(can.Permits, 1), "acquire+brief die")).callers
	c.programs = append(c.programs, []act{pause, acquire, release})
	return c
}

// awaitRival lets the time of Job.RivalAfter pass. It ends the program of the rival if its try could tell nothing.
func (p *play) awaitRival(rival *actor) {
	tooLong := p.subject.InRealTime() && p.route.RivalAfter > longestRealPause*p.subject.TTL
	holders := p.hosts[:rival.index]
	if tooLong || p.inSession || slices.ContainsFunc(holders, func(h *actor) bool { return !h.dead }) {
		rival.at = len(rival.program)
		return
	}
	for _, h := range holders {
		p.kill(h) // its timers would cost processor time
	}
	for p.err == nil && p.elapsed() < p.route.RivalAfter {
		p.listen(p.route.RivalAfter - p.elapsed())
	}
	rival.at++
}

func (p *play) baseline() Baseline {
	b := Baseline{Unseen: p.Unseen, InSession: p.inSession}
	if p.route.RivalAfter > 0 {
		b.Rival = firstTry(p.History.Events, p.hosts[len(p.hosts)-1])
	}
	if Observed(p.can) && len(p.route.Deviations) == 0 {
		b.Unreadable = lockkey.WhyUnreadable(p.History.Events)
		b.Expiry = firstExpiry(p.History.Events)
		b.OwnerIsProcess = ownerIsProcess(p.History.Events)
	}
	if p.Unseen {
		b.OtherKeys = p.otherKeys()
	}
	b.Waits = p.waited && !p.can.Wait
	b.Poll = p.pollPause
	if p.route.Situation == LongHold {
		b.Hold = p.firstHold()
		b.Held = (longHoldRenewals + 1) * p.tick.length
	}
	return b
}

// isRenewed reports whether a command in the background has moved the end of the first lease. If no record tells, the
// hold must have outlasted that end.
func (p *play) isRenewed() bool {
	return slices.ContainsFunc(p.Steps, func(s *Step) bool {
		if s.Call != Renewal || s.Host != HostNames[0] {
			return false
		}
		e := s.EffectIn(&p.Result)
		return e.SetsLease() || e.Kind == effect.Unknown && p.hasOutlastedLease()
	})
}

// hasOutlastedLease reports whether no rival has got the lock within the longest lease that passes for the one asked for.
func (p *play) hasOutlastedLease() bool {
	limit := tolerance.Of(tolerance.Run{TTL: p.subject.TTL}).LongLease
	var held time.Duration // until the last refusal, or the release
	for _, e := range p.History.Events {
		if e.Host != HostNames[0] && e.Do == history.Acquire && e.Result == history.OK {
			break
		}
		if e.Result == history.Refused || e.Host == HostNames[0] && e.Do == history.Release {
			held = e.T
		}
	}
	return held > limit
}

func (p *play) firstHold() Hold {
	changes := func(s *Step) bool { return s.EffectIn(&p.Result).Kind != effect.Nothing }
	isRenewed := p.isRenewed()
	for _, e := range p.History.Events {
		succeeds, isHolder := e.Kind == history.Return && e.Result == history.OK, e.Host == HostNames[0]
		meddles := func(s *Step) bool { return s.Host != HostNames[0] && s.After < e.Seq && changes(s) }
		switch {
		case isHolder && e.Do == history.Release:
			if !isRenewed && slices.ContainsFunc(p.Steps, meddles) {
				return HoldMeddled
			}
			return HoldOutlasts
		case !succeeds:
		case isHolder && (e.Do == history.Extend || e.Do == history.Acquire && e.Validity == 0):
			return HoldAsReported
		case !isHolder && isRenewed:
			return HoldOutlasts
		case !isHolder:
			return HoldExpires
		}
	}
	return HoldAsReported
}

// firstTry counts a slow grant or a wait as a refusal, because the lock has then tried again by itself.
func firstTry(events []history.Event, rival *actor) Rival {
	if rival.isWaiter() {
		return RivalKeptOut
	}
	var called time.Duration
	for _, e := range events {
		switch {
		case e.Host != rival.name || e.Do != history.Acquire:
		case e.Kind == history.Call:
			called = e.T
		case e.Kind != history.Return:
		case e.Result == history.OK && e.T-called <= RivalLatency:
			return RivalGotIn
		case e.Result == history.OK, e.Result == history.Refused:
			return RivalKeptOut
		}
	}
	return RivalUnsure
}

func firstExpiry(events []history.Event) (expiry time.Duration) {
	for _, e := range events {
		switch {
		case e.Kind == history.Record && e.Change.Until > 0:
			expiry = e.Change.Until - e.T
		case e.Kind == history.Return:
			return expiry
		}
	}
	return 0
}

func ownerIsProcess(events []history.Event) bool {
	machine, err := os.Hostname()
	if err != nil {
		return false
	}
	form := regexp.MustCompile(`^[\d\W_]*(pid)?[\d\W_]*` + regexp.QuoteMeta(machine) + `[\d\W_]*(pid)?[\d\W_]*$`)
	uses := map[[2]string]int{} // by node and value
	for _, e := range events {
		if e.Kind == history.Record && e.Change.How == history.ChangeSet && form.MatchString(e.Owner) {
			uses[[2]string{e.Node, e.Owner}]++
		}
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(uses)), func(n int) bool { return n > 1 })
}

// TinyLease is the value of Subject.WrongLease for a lease that is too short to measure.
const TinyLease = time.Nanosecond
