// Package trial says what each injected fault did to a run, and how the work went as a whole. It is a part of the
// checker, and knows a fault only by its effects.
package trial

import (
	"time"

	"lockchaos/checker/chain"
	"lockchaos/checker/diagnosis"
)

// Trial is one injected fault. It may consist of several faults of the scenario.
type Trial struct {
	// Number counts from 1. Label is the key row of the scenario, which the checker copies without reading it.
	Number int    `json:"number"`
	Label  string `json:"row,omitempty"`
	// Faults has the IDs of its parts. Strike is the part that hit the holder or its server.
	Faults []string `json:"faults"`
	Strike string   `json:"strike"`
	// Span is the time in which it acted. It is zero if it never began.
	Span
	// TookEffect is set if its effect was observed. Otherwise Flaw may say what was observed instead.
	TookEffect bool   `json:"took_effect"`
	Flaw       string `json:"flaw,omitempty"`
	// Holder is the grant that it met, or 0. Contended is set if another worker asked for the lock during that hold or
	// during the fault.
	Holder    int64 `json:"holder,omitempty"`
	Contended bool  `json:"contended"`
	// Violations counts the incidents that it explains.
	Violations int `json:"violations"`
	// Outage is the time in which jobs were late, from its start until the next trial. Late encloses those times.
	Outage time.Duration `json:"outage"`
	Late   Span          `json:"late,omitzero"`
	// Resumed is set if no job was late any more when chaos repaired the fault, or if a job followed a fault that needs
	// no repair.
	Resumed bool `json:"resumed_before_repair"`
	// Causes says why the work was down at the repair, or stuck after it.
	Causes []diagnosis.Diagnosis `json:"causes,omitempty"`
	// Jobs is nil unless a part of it hit the database.
	Jobs *Jobs `json:"jobs,omitempty"`
	// Steps tells a scripted trial, and JobSteps the job that Jobs counts first. The steps of a violation are in its incident.
	Steps    chain.Chain `json:"steps,omitempty"`
	JobSteps chain.Chain `json:"job_steps,omitempty"`
	// Scripted is nil unless the fault was aimed at a holder or its lock, and had the run to itself.
	*Scripted
}

// Scripted is the result of a trial that no other fault overlaps.
type Scripted struct {
	Outcome Outcome `json:"outcome"`
	// Work is the outcome for the work alone, and Counted the part of the outage that it stands for.
	Work    Outcome       `json:"work"`
	Counted time.Duration `json:"counted_outage"`
	// OursBy is set if chaos itself may have caused the outage, which then does not count.
	OursBy Interference `json:"outage_caused_by,omitempty"`
	Hold   Hold         `json:"hold,omitempty"`
	Reason Reason       `json:"reason,omitempty"`
	// Attempts counts the acquires of other workers from the strike to the end of the hold.
	Attempts int `json:"attempts"`
	// FollowsOverrun is set if the hold before the fault had outlasted its lease.
	FollowsOverrun bool `json:"follows_overrun,omitempty"`
	// LockLost is set if a server gave the lock to a second worker, whose client missed the reply.
	LockLost bool `json:"lock_lost,omitempty"`
	// AfterRepair is set if each violation needed a server that had come back from the fault.
	AfterRepair bool `json:"after_repair,omitempty"`
	// BareMajority is set if the holder in a violation had only a bare majority of the servers.
	BareMajority bool `json:"bare_majority,omitempty"`
	// Stalled adds up the stalls in the worst time that could decide the trial. Disturbed is set if they were enough to
	// change its outcome. Such a trial is untested, unless the stalls cannot explain its outcome.
	Stalled   time.Duration `json:"stalled,omitempty"`
	Disturbed bool          `json:"hindered,omitempty"`
	// StuckFence is set if the work was stuck only because the fence refused each holder.
	StuckFence bool `json:"stuck_fence,omitempty"`
	// WaitedForLease is set if jobs were late only until the lease of a holder that did not release had ended.
	WaitedForLease bool `json:"waited_for_lease,omitempty"`
	// ShutOut is set if the work was down, and a worker did no job from the strike to the repair. Saw then says what the
	// client gave a late worker. Hung is set if a call had waited for most of the fault, without an error.
	ShutOut bool   `json:"shut_out,omitempty"`
	Saw     string `json:"saw,omitempty"`
	Hung    bool   `json:"hung,omitempty"`
	// Meanwhile is set if the work was down. Errors is set if it was down or stuck, or if the trial is untested.
	Meanwhile *Grants       `json:"meanwhile,omitempty"`
	Errors    []CommonError `json:"errors,omitempty"`
	// Unanswered is the longest time in which the servers gave a worker no proper answer.
	Unanswered time.Duration `json:"unanswered,omitempty"`
}

// Grants counts those between a strike and its repair, which came after Length.
type Grants struct {
	N      int           `json:"grants"`
	Length time.Duration `json:"length"`
}

// Span is a time of a run.
type Span struct {
	From   time.Duration `json:"from"`
	Length time.Duration `json:"length"`
}

// End returns the last moment of a span.
func (s Span) End() time.Duration { return s.From + s.Length }

func spanOf(p period) Span { return Span{p.From, p.Length()} }

// Outcome says how a scripted trial ended.
type Outcome string

// The outcomes.
const (
	Broke    Outcome = "broke"    // two workers had the lock, during the fault or because of it
	Stuck    Outcome = "stuck"    // nobody could work, even after the repair
	Down     Outcome = "down"     // a worker was still late when we repaired the fault
	Back     Outcome = "back"     // jobs were late for a while, and then the system healed by itself
	Held     Outcome = "held"     // other workers asked in time, none got the lock wrongly, and the work went on
	Untested Outcome = "untested" // see Reason
)

// Hold says how long the holder worked whose server failed. It is empty for a fault of the holder itself.
type Hold string

// The holds.
const (
	Stretched Hold = "stretched" // for most of its lease, so that a second holder can appear
	Usual     Hold = "usual"     // for the user's own time, so that the outage is true
)

// Interference is a way in which chaos itself makes jobs late in a stretched trial.
type Interference string

// The interferences.
const (
	Stretch     Interference = "stretch"      // the jobs were late only behind the stretched hold
	EarlyRepair Interference = "early-repair" // the fault ended before each client had had the time to recover
)

// Reason says why a trial is Untested.
type Reason string

// The reasons.
const (
	NoEffect      Reason = "no-effect"       // the fault had no proven effect
	NotSeen       Reason = "not-seen"        // no server showed the lock of the holder
	NoServer      Reason = "no-server"       // the lock was given without its only server
	NoRival       Reason = "no-rival"        // no other worker asked in time
	AskedNoServer Reason = "asked-no-server" // the clients of the other workers kept them out without a request
	SlowMachine   Reason = "slow-machine"    // the trial was disturbed, or a restart left the other workers no time
	HoldEnded     Reason = "hold-ended"      // the fault took the lock only after the holder had finished
	NotBare       Reason = "not-bare"        // the holder had more servers than a bare majority
	MissedMoment  Reason = "missed-moment"   // the holder asked only when its client knew the new master
	NoRepair      Reason = "no-repair"       // our own repair failed
	Interrupted   Reason = "interrupted"
)
