// Package workload defines workloads: the work of each host under the lock, the rules of the
// resource, and the forms in which the work can be written, with or without a guard at the
// resource. It does not talk to a server, so the checker can use it, too.
package workload

import (
	"context"
	"errors"
	"slices"
	"time"

	"lockchaos/internal/history"
)

// Workload is one kind of work. Its code is in its own folder.
type Workload struct {
	Name  string
	About string // one line for chaos list

	// Host returns the work of one host, which may keep state between its critical sections.
	Host func() Section

	// Next returns the value of the resource after a write that is based on value. asked is the
	// argument of the write. The value starts at 0.
	Next func(value, asked int64) int64
	// Size converts a value to the number that reports show. If it is nil, they show the value
	// itself.
	Size func(value int64) int64
	// Invariants hold for the value after every write.
	Invariants []Invariant
	// Race says when a second holder damages the data. The zero value means: after the first read.
	Race Race

	// Redis and Postgres describe how a server stores the value. If Store.Value is empty, the
	// workload does not run on that server.
	Redis, Postgres Store
	Forms           []Form
}

// Race is the point of a workload at which a second holder breaks an invariant.
type Race struct {
	Rounds int // the rounds that a third host does before, for example to use up a limit
	Writes int // the writes that the first holder does before, in its first round
}

// Section is one critical section of a host that has just got the lock. It must have the steps of
// Update, in the same order, because triggers such as "w1 wrote 2" rely on it.
type Section func(ctx context.Context, s Steps, o Settings, g *Grant) error

// Invariant is a rule of the resource.
type Invariant struct {
	ID string // the identifier of the finding in verdicts
	// Means explains the finding in docs/findings.md. The example there comes from a scenario of
	// the catalogue that expects the finding.
	Means string
	// Broken returns how often a value breaks the rule, and a description. Each write that
	// increases this number is a finding.
	Broken func(value int64) (times int, words string)
	// Holders, if set, is N in the rule "at most N holders". A lock follows the same rule with N = 1.
	// The value is then the number of taken slots. A write with a negative argument frees the slot of
	// its host. Any other write takes or renews this slot. With Form.Expires, a slot lasts for one TTL.
	// Only one invariant of a workload can set Holders.
	Holders int
	// Cost means that breaking the rule costs something, but does no damage. Such a finding never
	// makes a run violated.
	Cost bool
}

// Store describes how one kind of server stores the value of the resource.
type Store struct {
	Setup string // statements before the run
	Value string // an expression for the value
}

// Form is one way to do the work, with its guard at the resource.
type Form struct {
	Name  string
	About string
	// Noun names a guard that relies on itself in an advice, such as "a unique key for the order".
	Noun string
	// ShortNoun replaces a Noun that is too long for a table.
	ShortNoun string
	// Relies says what protects the resource. It decides which findings make a run violated.
	Relies Guarantee
	// Fence is the rule for fencing tokens, if Relies is Tokens.
	Fence Fence
	// Expires means that data expires by itself, so the value may fall without a write. Lost writes
	// can then not be detected, and only the invariants count.
	Expires bool
	// Idempotent means that the resource stores the id of each job with its write, and executes no job twice.
	Idempotent bool
	// Redis is the code of the operation in Lua, Postgres in SQL.
	Redis, Postgres Step
}

// Step is one operation at the resource. It is atomic with its entry in the ledger. On Redis, it
// stores its data in the key KEYS[1], of any type. Its code can use these names. In Lua, all except
// value() are strings:
//
//   - value() in Lua, before in SQL: the value before the step
//   - action: "read" or "write"
//   - op: the number of the operation
//   - job: the id of the job, which stays the same when a worker repeats it
//   - host: the name of the host
//   - asked: the argument of the write
//   - seen: the version that the host has read
//   - version: the current version
//   - ttl: the TTL of the lock in milliseconds
type Step struct {
	First string // statements before everything else, even before a read
	// Repeated is an expression for an Idempotent form: if it is true, the job of a write is stored already.
	Repeated string
	Allow    string // an expression: if it is false, the operation is refused. "" means true
	Write    string // statements that do the write
}

// None is the form of each workload that relies on the lock alone.
const None = "none"

// Fenced returns the form with a correct fence, which also checks reads.
func (f Form) Fenced(about string) Form {
	f.Name, f.About = "fence", about
	f.Relies, f.Fence = Tokens, Fence{Equal: EqualOwn, Reads: true}
	return f
}

// FencedOnWrites returns the form with the textbook fence, which refuses only a write with a lower token.
func (f Form) FencedOnWrites() Form {
	f.Name, f.About = "fence-greater-or-equal", "a weaker fence that checks only writes, so an old holder can still write after the new holder has read"
	f.Relies, f.Fence = Tokens, Fence{Equal: EqualAll}
	return f
}

// HasOwnRule reports whether the form can refuse an operation for another reason than its token.
func (f Form) HasOwnRule() bool { return f.Redis.Allow != "" || f.Postgres.Allow != "" }

// Guarantee is the protection of the resource: the lock, the tokens, or the resource itself.
type Guarantee int

const (
	Lock    Guarantee = iota // the lock alone: each failure of the lock counts
	Tokens                   // the order of fencing tokens
	Itself                   // an atomic operation: only the rules of the resource count
	Nothing                  // the lock only saves work, so nothing counts
)

// Fence is a rule by which a resource refuses fencing tokens.
type Fence struct {
	// Equal is the rule for a token that is equal to the highest one so far.
	Equal string
	// Reads means that reads are also checked, and that their tokens count for later operations.
	Reads bool
}

// The values of Fence.Equal.
const (
	EqualOwn  = "own"  // an equal token passes only in a later attempt of the same owner. This is the right rule
	EqualNone = "none" // no equal token passes, so a second write of the holder is refused
	EqualAll  = "all"  // all equal tokens pass, so two owners can use the same token
)

// Shown returns the number that reports show for a value of the resource.
func (w Workload) Shown(value int64) int64 {
	if w.Size == nil {
		return value
	}
	return w.Size(value)
}

// IsWork reports whether an accepted operation shows that the work goes on. Data with a Size is full after a few writes,
// so its reads count, too.
func (w Workload) IsWork(do history.Do) bool { return do == history.Write || w.Size != nil }

// Form returns the form of that name.
func (w Workload) Form(name string) (Form, bool) {
	i := slices.IndexFunc(w.Forms, func(f Form) bool { return f.Name == name })
	if i < 0 {
		return Form{}, false
	}
	return w.Forms[i], true
}

// Settings are the settings of the workload in a scenario.
type Settings struct {
	Work   Cycle // time before each write
	Rest   Cycle // time between two rounds
	Retry  Cycle // time between two tries to acquire
	Writes int   // number of writes in a round, at least 1
	// Host is the number of this host, from 1. Hosts is the number of all hosts.
	Host, Hosts int
	// Try is the number of acquires that the host has tried before.
	Try int
	// Resting lets the host rest for a time, or less. If it is nil, the host sleeps.
	Resting func(context.Context, time.Duration) error
}

// Cycle is a list of durations that the hosts use in turn: w1, w2 and so on in their first try,
// then all hosts again in their second try. After the last duration, the list starts again.
type Cycle []time.Duration

func (c Cycle) of(o Settings) time.Duration {
	if len(c) == 0 {
		return 0
	}
	return c[(o.Try*o.Hosts+o.Host)%len(c)]
}

// Grant is a held lock.
type Grant struct {
	Reader bool  // the host shares the lock with other readers, so it must not write
	Op     int64 // the number of the acquire
	Owner  string
	Token  int64
}

// Steps are the actions of a host. Each step is recorded, and faults may delay it. The error wraps
// ErrStopped if the run is over for this host.
type Steps interface {
	// Acquire tries once. g is nil if the lock was not granted.
	Acquire(ctx context.Context) (g *Grant, err error)
	Read(ctx context.Context, g *Grant) (Answer, error)
	// Check asks the host whether it still believes that it holds the lock.
	Check(ctx context.Context, g *Grant) (held bool, err error)
	// Write sends asked to the resource. seen is the version that was read before.
	Write(ctx context.Context, g *Grant, asked, seen int64) (Answer, error)
	Release(ctx context.Context, g *Grant) error
}

// Answer is the answer of the resource to an operation.
type Answer struct {
	// Result is OK, Refused (by the form), Failed (certainly without effect) or Unknown.
	Result history.Result
	// Value is the value of the resource. Version is the number of its writes.
	Value, Version int64
	Duplicate      bool   // the write was refused, because its job had taken effect before
	Text           string // the reason, if the result is not OK
	Err            error  // the error, if there was no answer
}

// ErrStopped ends a workload early: its host has ended, or the run is over.
var ErrStopped = errors.New("stopped")
