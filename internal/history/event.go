// Package history records a run: one JSON line for each event, with times from one clock.
//
// Every event has a sequence number and the harness's monotonic time. Both are assigned under
// one lock, so they have the same order. The sequence number orders events with equal times. A call
// is recorded before the request is sent and a return after the reply has arrived, so a recorded
// interval always contains the real one.
package history

import "time"

// Kind says what an event records.
type Kind string

const (
	Call     Kind = "call"     // an operation was sent to a host or to the resource
	Return   Kind = "return"   // the operation was answered, or the harness stopped waiting
	Fault    Kind = "fault"    // a step in the life of a fault, see FaultStep
	Lost     Kind = "lost"     // a host reported that it has lost its lock
	Exit     Kind = "exit"     // a host's process ended; the result is ok if the scenario allows it
	Record   Kind = "record"   // the lock changed on one server, see Change
	Ledger   Kind = "ledger"   // one entry of the resource's ledger, in order of effect
	Final    Kind = "final"    // the value of the resource after the run
	Stall    Kind = "stall"    // the harness, Host or Node was stalled for Value nanoseconds
	Master   Kind = "master"   // the Sentinel or standby named in Text made Node the master
	Shortage Kind = "shortage" // the machine or the simulation lacked something, see Text: the run proves nothing
	Announce Kind = "announce" // the abilities of the lock, see Can; the last one holds for the whole run
	Note     Kind = "note"     // a message for people; the checker ignores it
	End      Kind = "end"      // last line of a complete history
)

// ByCluster is the Text of a Master event in a Redis Cluster: Node now owns the slot of the lock.
const ByCluster = "cluster"

// Do names an operation.
type Do string

const (
	Acquire Do = "acquire"
	Extend  Do = "extend"
	Check   Do = "check" // does the host still believe that it holds the lock?
	Release Do = "release"
	Reenter Do = "reenter" // the holder takes its lock again
	Leave   Do = "leave"   // the holder undoes one Reenter, and keeps the lock
	Read    Do = "read"
	Write   Do = "write"
)

// Result is how an operation ended.
type Result string

// The results. Each comment begins with the operations that can have the result.
const (
	OK      Result = "ok"      // all: done, granted, held, accepted
	Refused Result = "refused" // acquire: another host holds the lock; read, write: the guard refused
	Gone    Result = "lost"    // extend, check, release: this grant no longer holds the lock
	Failed  Result = "failed"  // all: an error, and definitely no effect
	Unknown Result = "unknown" // all: it may or may not have taken effect
)

// Event is one line of a history. Fields that a kind does not use are absent.
type Event struct {
	// Seq numbers the events of a run from 1 without a gap.
	Seq int64 `json:"seq"`
	// T is the time since the start of the run on the harness's monotonic clock.
	T time.Duration `json:"t"`

	Kind Kind   `json:"kind"`
	Do   Do     `json:"do,omitempty"`
	Host string `json:"host,omitempty"`
	Node string `json:"node,omitempty"`
	Lock string `json:"lock,omitempty"`

	// Op is the number of an operation, from 1. The call, the return and the ledger entry of an
	// operation have the same number.
	Op int64 `json:"op,omitempty"`
	// Grant is the grant that this event belongs to: the Op of its acquire.
	Grant int64 `json:"grant,omitempty"`
	// Job is the id of the job that a write belongs to: the Op of its first write. It is set only in a run whose
	// workers repeat a job after an error.
	Job int64 `json:"job,omitempty"`

	// Mode, Wait and TTL are the settings of an acquire, if its host has announced them. Mode is ModeRead
	// for a reader. Wait limits the wait for the lock. TTL replaces the lease of the header with a shorter one.
	// A Leave can also have ModeRead. The host then releases its write lock, and keeps its read lock.
	Mode string        `json:"mode,omitempty"`
	Wait time.Duration `json:"wait,omitempty"`
	TTL  time.Duration `json:"ttl,omitempty"`

	// Owner is the owner value of the lock (return of acquire).
	Owner string `json:"owner,omitempty"`
	// Token is the fencing token of the grant; 0 if the system mints none.
	Token int64 `json:"token,omitempty"`
	// Validity is the remaining time of the lease that the host reports in its answer.
	Validity time.Duration `json:"validity,omitempty"`
	// Exact is set if the library itself says how long this grant lasts. Otherwise the host may have
	// counted from its call, which is too early after a wait.
	Exact bool `json:"exact,omitempty"`
	// Waits is set in the Return of a refused try whose call has not returned, and in the Note of a command that
	// has no reply yet.
	Waits bool `json:"waits,omitempty"`
	// Held is set if Remark says only that the command has waited for its turn.
	Held bool `json:"held,omitempty"`

	// Value is the value of the resource: as read, as requested by a write (call), after a write
	// (return), or after the run (final). For a Stall it is the duration in nanoseconds.
	Value int64 `json:"value,omitempty"`
	// Before is the value of the resource just before a ledger entry took effect.
	Before int64 `json:"before,omitempty"`

	Result Result `json:"result,omitempty"`
	// Code and Text describe the error if the result is not OK. Text also holds the text of a
	// Note.
	Code string `json:"code,omitempty"`
	Text string `json:"text,omitempty"`
	// Remark is the end of Text that says what a search has done to the command in a Note.
	Remark string `json:"remark,omitempty"`
	// Script is the Lua script that the command in a Note runs. Value is then its number of keys.
	Script string `json:"script,omitempty"`
	// Source is the place in the host's code that a Note comes from, as in "locks/redis.py:48, in release".
	Source string `json:"source,omitempty"`

	Fault *FaultStep `json:"fault,omitempty"`
	// Change describes how Lock changed on Node (record). Owner is then the owner value after the
	// change, or before it if the lock was removed. Host is the host whose command made the change;
	// it is empty if none is known.
	Change *Change `json:"change,omitempty"`
	// Can is set only in an Announce.
	Can *Abilities `json:"can,omitempty"`
}

// Change is one change of a lock, as the server itself reports it. A server's changes
// are recorded in the order in which it made them.
type Change struct {
	// How is the kind of change, for example ChangeSet.
	How string `json:"how"`
	// Until is the time in this history at which the lease ends by the server's clock; 0 if
	// it has no end.
	Until time.Duration `json:"until,omitempty"`
	// Session means that the lock ends with the session of its client. The service decides when a
	// session is over, so Until is 0.
	Session bool `json:"session,omitempty"`
	// After is the last event that certainly came before the change. The change happened between
	// After and the event that records it. If After is 0, the change happened directly before the
	// event that records it.
	After int64 `json:"after,omitempty"`
	// Sent is the last event before Host sent its command; 0 if Host is empty. A slow link
	// can delay a command for a long time.
	Sent int64 `json:"sent,omitempty"`
	// Maybe lists the hosts that may have made the change, if there are several. Host is then
	// empty.
	Maybe []string `json:"maybe,omitempty"`
	// Start is the number of the server's start, from 1. Offset is the position in its
	// replication stream.
	Start  int   `json:"start,omitempty"`
	Offset int64 `json:"offset,omitempty"`
}

// The values of Change.How.
const (
	ChangeFound  = "found"  // recording starts or resumes: Owner holds the lock, or nobody if Owner is empty
	ChangeSet    = "set"    // Owner now holds the lock, whoever held it before
	ChangeExtend = "extend" // the lease of Owner now ends at Until, which may be earlier than before
	ChangeDelete = "delete" // the lock of Owner was removed before its lease ended
	ChangeExpire = "expire" // the lock of Owner was removed because its lease had ended by the server's clock
	ChangeBlind  = "blind"  // changes on this server are unknown until the next ChangeFound
)

// CodeUnsupported is the Code of an operation that the client does not have.
const CodeUnsupported = "unsupported"

// CodeTooLate is the Code of an acquire that was granted, but whose lease was already over.
const CodeTooLate = "too-late"

// CodeDuplicate is the Code of a write that was refused because the resource has stored its job already. The worker
// takes that as a success.
const CodeDuplicate = "duplicate"

// CodeNoAnswer is the Code of an operation that the host never answered.
const CodeNoAnswer = "no-answer"

// FaultStep is one step in the life of a fault.
type FaultStep struct {
	// ID is unique in the run: "f1", "f2", … in the order of the scenario.
	ID string `json:"id"`
	// Name is the kind of fault, as in a scenario: pause-host, crash-node, …
	Name string `json:"name"`
	// Step is one of start, proved, unproved, heal, healed, error, missed, idle. start and heal are
	// recorded before the action, proved and healed after its effect was observed. missed means
	// that the trigger never occurred. idle means that there was nothing to do, and the scenario
	// allows that.
	Step string `json:"step"`
	// How is the method, if this kind of fault has several.
	How string `json:"how,omitempty"`
	// Silent means that a death or a cut answers no packet. Messages of a silent cut arrive after its end.
	Silent bool `json:"silent,omitempty"`
	// Effects lists what the fault does from this step on, for example StopsHost.
	Effects []string `json:"effects,omitempty"`
	// Targets lists what the fault acts on: hosts, nodes, or links such as "w1>n3".
	Targets []string `json:"targets,omitempty"`
	// Op is the operation whose command the fault hit; 0 if it aims at none.
	Op int64 `json:"op,omitempty"`
	// By is how far clocks are moved forward, or back if negative. Rate is how fast they run.
	By   time.Duration `json:"by,omitempty"`
	Rate float64       `json:"rate,omitempty"`
	// Proof describes the observation that proves this step.
	Proof string `json:"proof,omitempty"`
	// Row, Try, Watch and Strikes are the keys of these names in the scenario of a hammer.
	Row     string `json:"row,omitempty"`
	Try     int    `json:"try,omitempty"`
	Watch   bool   `json:"watch,omitempty"`
	Strikes bool   `json:"strikes,omitempty"`
	// Traffic covers the time of the fault in the step heal. In the step of a Deadline, it covers the time since the
	// start of the last fault.
	Traffic *Traffic `json:"traffic,omitempty"`
}

// NotSilent ends the proof of a silent fault on a system that cannot drop packets.
const NotSilent = "but this system still accepts dials"

// OnlyReply is the How of the step heal if a delay has held back one reply, and the host has sent nothing
// meanwhile.
const OnlyReply = "only-reply"

// Steps of a fault.
const (
	FaultStart    = "start"
	FaultProved   = "proved"
	FaultUnproved = "unproved"
	FaultHeal     = "heal"
	FaultHealed   = "healed"
	FaultError    = "error"
	FaultMissed   = "missed"
	FaultIdle     = "idle"
)

// The harness records two of its own timeouts as fault events. They are no kinds of fault.
const (
	Deadline = "deadline" // id and name: the run did not end by itself
	Order    = "order"    // name: the steps of the hosts did not happen in the order of the scenario
)

// Header is the first line of a history. It holds the settings that the checker needs.
type Header struct {
	Format  string `json:"format"`  // always Format
	Version int    `json:"version"` // always Version

	Run      string `json:"run,omitempty"`
	Scenario string `json:"scenario"`
	World    string `json:"world"` // local, sim or remote
	Seed     int64  `json:"seed,omitempty"`
	// Stretch is the factor by which all times of the scenario, including the TTL, were lengthened
	// because the machine was busy. It is absent if it is 1.
	Stretch int `json:"stretch,omitempty"`
	// Model is the version of the simulation. It is absent for real servers, and for the first version.
	Model int `json:"model,omitempty"`
	// Stepped is set if the commands of the hosts ran one at a time, in a chosen order. Every delay is then
	// a recorded fault, a check follows each grant, and the hosts need not use the resource.
	Stepped bool `json:"stepped,omitempty"`

	// RandomFaults is set if the faults overlap, and aim at nobody.
	RandomFaults bool `json:"random_faults,omitempty"`

	// Unseen is set if others may have caused faults, which the history lacks. Began is then the time of day at T 0.
	Unseen bool      `json:"unseen,omitempty"`
	Began  time.Time `json:"began,omitzero"`

	System     string        `json:"system"`     // the lock system
	TTL        time.Duration `json:"ttl"`        // length of a lease
	Quorum     int           `json:"quorum"`     // number of nodes that must vote for a grant
	Workload   string        `json:"workload"`   // the name of the workload
	Guard      string        `json:"guard"`      // the guard at the resource
	Discipline string        `json:"discipline"` // whether holders check their lease, see Trusting
	// Members is the number of servers of a replicated service, such as etcd, for which the history has one record.
	Members int `json:"members,omitempty"`
	// Faults is the number of faults that must be proved, which excludes optional ones. A control
	// run has 0.
	Faults int `json:"faults"`

	Needs Phases `json:"needs,omitzero"` // minimum numbers of acquires; with fewer, the run is inconclusive
	// NeedsEach holds the minimum numbers of acquires before, during and after each fault that took
	// effect. With fewer, the run is inconclusive. During applies only to faults that last.
	NeedsEach Phases `json:"needs_each,omitzero"`
	Demand    Phases `json:"demand,omitzero"` // minimum numbers of acquires; with fewer, the lock was unavailable
}

// External is the Header.System of a lock that runs in an adapter.
const External = "external"

// Resource is the node that stores the protected resource.
const Resource = "resource"

// NewestModel is the Header.Model of new simulated runs.
const NewestModel = 4

// Phases counts acquires before, during and after the faults.
type Phases struct {
	// The minimum numbers of attempts and grants before the first fault.
	Before Ops `json:"before,omitzero" yaml:"before"`
	// The same, while a fault is active.
	During Ops `json:"during,omitzero" yaml:"during"`
	// The same, after the last fault.
	After Ops `json:"after,omitzero" yaml:"after"`
}

// Ops counts acquires: all that were answered, and those that were granted.
type Ops struct {
	// The number of acquires that got a reply. During a fault, an acquire counts even without a reply.
	Attempts int `json:"attempts,omitempty" yaml:"attempts"`
	// The number of successful acquires.
	Grants int `json:"grants,omitempty" yaml:"grants"`
}

// The name and version of the format. A reader refuses later versions.
const (
	Format  = "lockchaos-history"
	Version = 2
)

// The disciplines say whether a holder checks its lease before it uses the resource.
const (
	Trusting    = "trusting"
	ChecksLease = "checks-lease"
)
