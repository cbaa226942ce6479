// Package verdict judges the rounds of "chaos app --twice". It is pure: it uses no server, lock or clock.
//
// The experiment Overlap has one rule. The outcome of two overlapping copies must equal that of two serial copies, or that
// of one copy if the other was seen to be refused. If the refused copy may have done a prefix of its work,
// there is no answer. interruption.go has the rules of the other experiments.
//
// A difference is excused only by evidence from the rounds, by a type, or by the user's --ignore. A name,
// a threshold, or something that was not seen may lead to no answer, but never to "no damage".
package verdict

import (
	"slices"
	"time"

	"lockchaos/internal/commands/app/state"
)

// Case has all that is known about one command. It holds the user's data.
type Case struct {
	Ignore  []string // the patterns of --ignore
	Servers int      // the number of servers that --serve starts for a round
	// Counters is the number of counters that no state shows: those of locks, and sequences.
	Counters int
	// Advisory are the functions with which the command takes advisory locks of PostgreSQL.
	Advisory []string `json:",omitempty"`
	// Opaque are the services whose messages are not understood.
	Opaque []string
	// Addresses and Files are the effects of the first copy that passed no proxy.
	Addresses, Files []string
	CallsSeen        bool     // the system calls of the first copy were observed
	Gaps             []string // other reasons why the absence of damage proves nothing
	Planned          int      // the number of stops that a full answer needs

	Serial   []*Round // at least two
	Attempts []*Attempt
	Raised   *Raised `json:",omitempty"`
	// Interruptions are the attempts of the experiments other than Overlap.
	Interruptions []*Attempt `json:",omitempty"`
	// HidesStatus is set if the command is a request that also exits with 0 after a server error.
	HidesStatus bool `json:",omitempty"`
}

// Raised is the outcome of two serial copies after their only counter in Redis was raised by state.Skip.
type Raised struct {
	End    state.End
	OfLock bool // an acquire raises the counter
}

// Attempt has the overlapped rounds for one stop. In the first, the release of a lost lock reports
// success, so an error about the lock cannot be the cause of a difference. In the others, each reply is
// real.
type Attempt struct {
	At     Step
	Rounds []*Round
	// Fault is set only in Case.Interruptions. All replies are real there.
	Fault Experiment `json:",omitempty"`
}

// Round is one run of two copies from the starting state.
type Round struct {
	Copies [2]Copy
	Check  *Copy // the last run of --check; nil without that flag
	Steps  []Step
	Writes []Write
	// Holds counts the grants of locks, and Busy the refused tries.
	Holds, Busy int
	Gaps        []string // see Case.Gaps
	// Repeats counts the HTTP requests that the states lack. Only rounds of earlier releases have it.
	Repeats int

	Stopped bool // the first copy came to its stop
	Second  Progress
	// Crossed means that the second copy stopped at the same step. First is how far the first copy came then.
	Crossed bool     `json:",omitempty"`
	First   Progress `json:",omitempty"`

	// Effects are the writes and requests of the first copy, as their servers have executed them. An interruption has
	// one of them as its step.
	Effects []Step `json:",omitempty"`
	// CheckFailsOnce is set if --check has failed after the first of two serial copies.
	CheckFailsOnce bool `json:",omitempty"`
	// Reran is set if the second copy ran after an interrupted first one. Survived is set if that could not be killed.
	Reran    bool `json:",omitempty"`
	Survived bool `json:",omitempty"`

	Start state.State
	// Between is the data before the second of two serial copies, or before the stopped copy goes on. Its
	// State is nil if it could not be read.
	Between, End state.End

	ready   *Round // the result of prepared; only that round has the next fields
	at      Step
	repeats []repeat
}

// DidWorkOf reports whether the first copy ended as in another round, and the same writes took effect.
func (r *Round) DidWorkOf(other *Round) bool {
	got, want := writes(r.Writes).done(), writes(other.Writes).done()
	same := len(got) == len(want) && !slices.ContainsFunc(got, func(w Write) bool { return len(got.like(w)) != len(want.like(w)) })
	return same && r.Copies[0].Ending == other.Copies[0].Ending && (r.Check == nil || !r.Check.Failed)
}

// Copy is how one process ended.
type Copy struct {
	Failed, TimedOut bool
	// Ending is the exit code and the last line, and Report all that the caller was told. Both lack
	// numbers and ids.
	Ending, Report string
	Summary        string // the last line, or the reason of a failure
	Stdout, Tail   string // Tail has the last lines of both outputs
	// Error is the reason of a failure, or else the last warning. Its private words are marked.
	Error string `json:",omitempty"`
}

// Progress is how far one copy came while the other was stopped.
type Progress int

const (
	Finished Progress = iota
	Blocked           // a database made it wait
	Retrying          // it asked for a key or a row again and again
	Stuck             // for a reason that no proxy saw
)

// Phase says which copy was at work.
type Phase int

const (
	First   Phase = iota
	Second        // after the first copy, or while it is stopped
	Resumed       // after the stop, or after the lost reply
	Last          // after the stop of the second copy, in the crossed order
	either        // after the stop, while both copies run; only in a prepared round
)

// Sender is the copy whose process was seen to send a write.
type Sender int

const (
	UnknownCopy Sender = iota
	FirstCopy
	SecondCopy
)

// Write is a message that may change data.
type Write struct {
	Class   string   // the same for all writes from one line of code
	Tables  []string // see Step.Tables
	Numbers []string // all numbers among its values
	Phase   Phase
	Fate    Fate
	Sender  Sender `json:",omitempty"` // known only in the phases Resumed and Last
}

// target names what a write changes.
func (w Write) target() string {
	if len(w.Tables) == 0 {
		return short(w.Class)
	}
	return short(w.Tables[0])
}

// Fate is what became of a write.
type Fate int

const (
	Unknown  Fate = iota
	Accepted      // it took effect
	Refused       // it changed nothing, or was undone
	Unsure        // it succeeded, but such a reply does not show a refusal
)

// Step is a point at which the first copy can be stopped.
type Step struct {
	Kind Kind
	Text string
	// Class and Number find the step in another round, in which its text may have other ids.
	Class  string
	Number int
	Held   bool          // the copy had a lock
	After  time.Duration // for the kind Timed
	// Tables are the tables or keys that the step reads or changes, in the form of state.Name.
	Tables  []string
	Reads   bool // the reply may show data
	Phase   Phase
	Path    string `json:",omitempty"` // for the kind File
	Crossed bool   `json:",omitempty"` // the second copy stops there too, and goes on after the first
}

// Kind is the kind of a step.
type Kind int

const (
	Effect   Kind = iota // before a message that may change data
	Lock                 // before a holder checks or extends its lock
	Release              // before it releases its lock
	Grant                // after an acquire, until the second copy has the lock too
	Timed                // some time after an acquire
	Read                 // before a read from Redis or PostgreSQL
	File                 // before a system call that changes a file
	FileLock             // before a system call that locks a file
)

// Is reports whether a step has one of some kinds.
func (s Step) Is(kinds ...Kind) bool { return slices.Contains(kinds, s.Kind) }

func (s Step) String() string {
	switch s.Kind {
	case Grant:
		return "until both copies have " + s.Text
	case Timed:
		return s.After.Round(time.Millisecond).String() + " after it got " + s.Text
	}
	if s.Crossed {
		return "with both copies before " + s.Text
	}
	return "before " + s.Text
}

// CheckTable is the name of the output of --check in a state.
const CheckTable = "check"

// Calls is the name of all system calls for --ignore.
const Calls = "syscalls"

// writes is a selection of the writes of a round.
type writes []Write

func (all writes) where(is func(Write) bool) writes {
	return slices.DeleteFunc(slices.Clone(all), func(w Write) bool { return !is(w) })
}

func (all writes) to(table string) writes {
	return all.where(func(w Write) bool { return state.Among(table, w.Tables) })
}

func (all writes) like(other Write) writes {
	return all.where(func(w Write) bool { return w.Class == other.Class })
}

// beside returns the writes that share a table with another write.
func (all writes) beside(other Write) writes {
	return all.where(func(w Write) bool {
		return slices.ContainsFunc(w.Tables, func(table string) bool { return slices.Contains(other.Tables, table) })
	})
}

func (all writes) in(phases ...Phase) writes {
	return all.where(func(w Write) bool { return slices.Contains(phases, w.Phase) })
}

func (all writes) refused() writes { return all.where(func(w Write) bool { return w.Fate == Refused }) }

// done also has the writes whose fate is not known.
func (all writes) done() writes { return all.where(func(w Write) bool { return w.Fate != Refused }) }
