// Package advise is the command chaos advise. It asks what a process does, and recommends how to protect that work.
// The table of cases in docs/choose.md is generated from this package.
package advise

import (
	"fmt"

	"lockchaos/checker/timeline"
	"lockchaos/internal/text/nearest"
	"lockchaos/workloads/workload"
)

// Question is one question of the guide. The questions are asked in order until an answer equals
// Ends.
type Question struct {
	Flag string // the flag that answers it, without the dashes
	Asks string
	Ends string // the answer that ends the questions: yes or no
	Then string // the advice after the answer Ends
}

// Questions lists the questions in order.
var Questions = []Question{
	{"breaks", "Does anything break if two processes do the work at once?", no,
		"The simplest lock is enough, such as one Redis. That lock prevents most duplicate work, and a rare violation of mutual exclusion does no harm."},
	{"atomic", "Can a database do the critical step atomically, such as an INSERT with a unique key, or a compare-and-set on a version column?", yes,
		"Use that atomic step. You need no lock, so no failure of a lock can harm you."},
	{"token", "Can the resource check a fencing token, a number that rises with each holder of the lock?", yes,
		"If the resource also supports compare-and-set, prefer that. Otherwise use a lock that gives fencing tokens, and reject old tokens on reads and writes."},
	{"singleton", "Is it a process that must run only once, such as a nightly job or a leader?", yes,
		"Use a lock, and make a second run harmless. The lock alone cannot always prevent a second run."},
}

// Otherwise is the advice if no answer ended the questions.
const Otherwise = "A lock cannot always prevent a second run. Make a second run harmless, or find it afterwards and repair the damage."

// Case is one kind of work that people protect with a lock.
type Case struct {
	Name     string
	Does     string
	Question string    // the flag of the question whose answer leads to this case
	Form     string    // the right form of protection
	Language string    // the language of Code: sql or lua
	Code     string    // one complete file, without its last line end
	Design   [2]string // two sentences for a design document
	Limits   []string  // of Code

	// RedisCode is a Lua script that can replace Code, or "".
	RedisCode   string
	RedisLimits []string
	// fence is SQL that can replace Code with a fencing token, or "".
	fence string
	// EnoughIf is the condition under which the lock alone is enough, or "". The scenario assumes it, so
	// its verdict calls Finding a cost, not damage.
	EnoughIf string
	// Unmeasured says what the runs leave out.
	Unmeasured []string

	// Scenario is the name of a scenario that shows the case. Guard is the right form of protection in
	// this scenario. The runs compare Guard with the lock alone, see Guards.
	Scenario, Guard string
	// Finding is the name of the damage in verdicts, and Harm its description.
	Finding, Harm string
	// Writes returns the label of a write in pictures.
	Writes func(timeline.Effect) string
}

// Limits of more than one file.
const (
	streamTimeout  = "A device must stop playing when its TTL expires without a successful renewal, because another device can then take its place."
	databaseFaults = "To see the id of the job stop a retry, run `./chaos hammer --faults db-lost-reply,db-restart,db-failover`."
	versionRefusal = "The database refuses the second of two writes, even if its client has the lock. That client must read again, and repeat its work."
)

// Cases lists all cases. For each question, the most common case comes first.
var Cases = []Case{
	{
		Name: "payment", Does: "charge a card once for each order", Question: "atomic", Form: "a unique key for the order",
		Language: "sql", Code: code("payment.sql"),
		Design: [2]string{
			"The order number is a unique key in the table of charges, so the database refuses a second charge.",
			"The payment provider gets the same number as its idempotency key, and a background task repeats the request for each row that stays uncharged.",
		},
		Limits: []string{
			"If the process dies after the INSERT, no other process charges the order, because the row exists. You therefore need a background job that repeats the payment request for each uncharged row.",
			"The payment provider may already have charged the card. So the job must send the idempotency key, which prevents a second charge.",
		},
		Scenario: "single/payment", Guard: "atomic", Finding: "double-charge", Harm: "an order was charged twice",
		Writes: withValue("charges the order (charges: %d)"),
	},
	{
		Name: "streams", Does: "allow at most N, such as 2 streams for each user", Question: "atomic", Form: "an atomic count at the resource",
		Language: "sql", Code: code("streams.sql"), RedisCode: code("streams.lua"),
		Design: [2]string{
			"In PostgreSQL, one transaction locks the row of the user, counts the streams and adds one, so two devices cannot both take the last slot.",
			"This needs no lock service, and the limit holds as long as the database keeps its commits.",
		},
		Limits: []string{
			"With the isolation level REPEATABLE READ or SERIALIZABLE, a call can fail with a serialization error. Repeat the call.",
			streamTimeout,
		},
		RedisLimits: []string{
			"Redis can forget streams in a restart, a failover or an eviction. A user can then exceed the limit until each device has called again. If that must never happen, use the SQL variant.",
			streamTimeout,
		},
		Unmeasured: []string{
			"The runs have no restart and no failover.",
			"No stream expires in the measured runs. A device that dies keeps its slot until its TTL expires. To see this with the guard slots, run `./chaos run single/streams-crash --on sim`.",
		},
		Scenario: "single/streams", Guard: "atomic", Finding: "over-limit", Harm: "a user had more streams than allowed",
		Writes: withValue("starts a stream (streams: %d)"),
	},
	{
		Name: "gift-card", Does: "spend a balance, such as a gift card", Question: "atomic", Form: "a conditional UPDATE",
		Language: "sql", Code: code("gift-card.sql"),
		Design: [2]string{
			"The database checks and changes the balance in one statement, so it never falls below zero.",
			"The purchase ID is a unique key in the same transaction, so a repeated request does not pay twice.",
		},
		Limits: []string{
			"Do not leave out the INSERT. Without it, a purchase is paid twice if the answer is lost and the client repeats the request. To see this, run `./chaos run single/gift-card-retry --on sim`.",
		},
		Scenario: "single/gift-card", Guard: "idempotency-key", Finding: "overdrawn", Harm: "the card paid more than its balance",
		Writes: withValue("pays with the card (purchases of the card: %d)"),
	},
	{
		Name: "document", Does: "change a shared value, such as a document", Question: "token", Form: "compare-and-set on a version column, with the id of the job",
		Language: "sql", Code: code("document.sql"), fence: code("fence.sql"),
		Design: [2]string{
			"Each write names the version that its client has read, and the database refuses it if the document has changed since, or if it has stored the same job.",
			"A holder that was paused past its lease overwrites nothing, and Redis has no token counter to lose.",
		},
		Limits: []string{versionRefusal},
		Unmeasured: []string{
			"The runs test compare-and-set. To measure a fence on reads and writes, run `./chaos run single/pause-after-acquire --guard none,fence-read --on sim`.",
			databaseFaults,
		},
		Scenario: "single/counter", Guard: workload.IdempotencyKey, Finding: "lost-update", Harm: "an update was lost",
		Writes: withValue("writes (value: %d)"),
	},
	{
		Name: "nightly", Does: "run a job once a night", Question: "singleton", Form: "a lock and a unique key for the night",
		Language: "sql", Code: code("nightly.sql"),
		Design: [2]string{
			"The job's date is a unique key in the table of runs, so only one worker can start the job. The lock only saves the other workers a useless INSERT.",
			"If the worker dies during the job, another worker takes over after a timeout, and the database accepts only the results of the last attempt.",
		},
		EnoughIf: "a second run does no damage",
		Unmeasured: []string{
			"The runs measure start_run without a takeover.",
			"To estimate how often a second worker starts the job while the first still runs it, use `./chaos odds --ttl 30s --work p50=5s,p99=60s --pauses 6/h,p50=80ms,p99=4s --rate 1/day --workers 3 --together`.",
		},
		Limits: []string{
			"A takeover repeats effects outside the database, such as e-mails: give each an idempotency key.",
			"Kubernetes does not replace the unique key. A CronJob can start two Jobs for one night, or none. A Lease expires under a paused holder like any lock.",
			"Choose a timeout above the longest run, or no attempt can finish. Keep an alarm for a job that is not done in the morning.",
			"Without take_over_run, a night has no run if its worker dies after it has added the row. " +
				"To see this, run `./chaos run single/nightly-crash --on sim`.",
			"Use the planned date of the job, not the clock of the worker. If a worker starts late, its clock may show the next date.",
		},
		Scenario: "single/nightly", Guard: "run-once", Finding: "double-run", Harm: "the job ran twice in one night",
		Writes: func(e timeline.Effect) string {
			if e.Arg%2 == 1 { // each night uses two numbers: an odd one for its row, and an even one for its job
				return fmt.Sprintf("adds the row of night %d", (e.Arg+1)/2)
			}
			return fmt.Sprintf("runs the job of night %d", e.Arg/2)
		},
	},
	{
		Name: "relay", Does: "pass on events in order, with one worker", Question: "singleton", Form: "a lock and a unique key for each event",
		Language: "sql", Code: code("relay.sql"),
		Design: [2]string{
			"The lock chooses one worker, but for a short time two workers can both publish events.",
			"Consumers record the ID of each event and ignore duplicates, so a second worker does no damage.",
		},
		Limits: []string{
			"The consumer must record the event's ID in the same transaction in which it handles the event.",
			"Concurrent transactions can commit their events out of the order of their IDs, so do not replace the table \"seen\" with the highest ID seen so far.",
			"If the receiver of the events can check a fencing token, it can refuse the old worker instead: `./chaos run single/relay --guard fence --on sim`.",
		},
		Scenario: "single/relay", Guard: "idempotency-key", Finding: "lost-event", Harm: "an event was lost",
		Writes: func(e timeline.Effect) string {
			return fmt.Sprintf("publishes event %d and removes event %d", e.Arg, e.Value)
		},
	},
	{
		Name: "cache", Does: "refresh a cache", Question: "breaks", Form: "a plain lock; accept rare duplicate work",
		Language: "lua", Code: code("cache.lua"),
		Design: [2]string{
			"A lock with a timeout avoids most duplicate refreshes of the cache.",
			"Two workers can still refresh the cache at once, which costs one more query and breaks nothing.",
		},
		Limits: []string{
			"A slow worker can replace a newer value by an older one. Give each cache entry a TTL, so that the old value soon disappears.",
		},
		Scenario: "single/pause-after-acquire", Guard: workload.None, Finding: "stale-holder", Harm: "two workers worked at once",
		Writes: withValue("stores its result (value: %d)"),
	},
	{
		Name: "counter", Does: "read a value, change it and write it back", Question: "atomic", Form: "compare-and-set on a version column, with the id of the job",
		Language: "sql", Code: code("counter.sql"),
		Design: [2]string{
			"Each write names the version that its client has read, and the database refuses it if the row has changed since, or if it has stored the same job.",
			"Compare-and-set needs no fencing token, so it works with any lock. The lock only keeps conflicts rare.",
		},
		Limits:     []string{versionRefusal},
		Unmeasured: []string{databaseFaults},
		Scenario:   "single/counter", Guard: workload.IdempotencyKey, Finding: "lost-update", Harm: "an update was lost",
		Writes: withValue("writes (value: %d)"),
	},
}

func withValue(format string) func(timeline.Effect) string {
	return func(e timeline.Effect) string { return fmt.Sprintf(format, e.Value) }
}

// Find returns the case with this name.
func Find(name string) (Case, error) {
	for _, c := range Cases {
		if c.Name == name {
			return c, nil
		}
	}
	return Case{}, fmt.Errorf("unknown case %q%s", name, nearest.Instead(name, names()))
}

func names() []string {
	var all []string
	for _, c := range Cases {
		all = append(all, c.Name)
	}
	return all
}

// List describes each case on a line of its own.
func List() string {
	s := ""
	for _, c := range Cases {
		s += fmt.Sprintf("\n  %-10s %s", c.Name, c.Does)
	}
	return s
}

// Guards returns the forms of protection to compare: the lock alone (workload.None), and c.Guard.
func (c Case) Guards() []string {
	if c.Guard == workload.None {
		return []string{workload.None}
	}
	return []string{workload.None, c.Guard}
}
