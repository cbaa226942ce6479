package catalogue

import (
	"slices"

	"lockchaos/faults"
	"lockchaos/internal/text/lists"
	"lockchaos/workloads/workload"
)

// Database returns the faults of the database that stores the counter. They test the guard instead of the lock, so only
// a scripted test of hammer has them.
func Database() []*Fault {
	return []*Fault{LostReply, DatabaseRestart, DatabaseFailover, SynchronousFailover}
}

// WithDatabase returns the entries of All and of Database.
func WithDatabase() []*Fault { return append(All(), Database()...) }

// The faults of the database.
var (
	LostReply = ofDatabase(spec{Kind: "db-lost-reply"}, Fault{
		Name: "db-lost-reply", Title: "the database loses a reply", Noun: "lost reply of the database", Did: "loses a reply", Default: true,
		About: "The database commits a write, and the connection breaks before the reply. The worker repeats the job, as a queue would.",
	})
	DatabaseRestart = ofDatabase(spec{Kind: "db-restart"}, Fault{
		Name: "db-restart", Title: "the database restarts", Noun: "restart of the database", Did: "restarts", NeedsPostgres: true,
		About: "PostgreSQL is killed between a commit and its reply, and restarts with its disk. The worker repeats the job.",
	})
	DatabaseFailover = ofDatabase(spec{Kind: faults.DatabaseFailover}, Fault{
		Name: "db-failover", Title: "the database fails over", Noun: "failover of the database", Did: "fails over", NeedsPostgres: true,
		About: "PostgreSQL is killed during a job, and an asynchronous replica that lacks the last commits replaces it.",
	})
	SynchronousFailover = ofDatabase(spec{Kind: faults.DatabaseFailover, Synchronous: true}, Fault{
		Name: "db-sync-failover", Title: "the database fails over synchronously", Noun: "synchronous failover of the database", NeedsPostgres: true,
		Of: DatabaseFailover, Below: DatabaseFailover, Indented: "synchronously",
		About: "PostgreSQL is killed between a commit and its reply, and a synchronous replica replaces it. The worker repeats the job.",
	})
)

func ofDatabase(part spec, f Fault) *Fault {
	f.OfDatabase, f.Alone = true, true
	f.Needs, f.appliesTo = "the first lock of the test", func(on Setup) bool { return !on.SkipsDatabase }
	f.parts = func(Injection) []spec { return []spec{part} }
	return &f
}

// DatabasePart returns the fault itself or the entry of a combination that hits the database, or nil.
func (f *Fault) DatabasePart() *Fault { return lists.Find(Database(), f.Has) }

// withoutDatabase returns a combination without its fault of the database.
func (f *Fault) withoutDatabase() *Fault {
	others := slices.DeleteFunc(slices.Clone(f.Combines), func(p *Fault) bool { return p.OfDatabase })
	if len(others) == 1 {
		return others[0]
	}
	combined, _ := combine(others) // fewer entries have no new conflict
	return combined
}

// IsClaimedBy reports whether a guard promises right data under the fault. A combination is claimed only if each entry is.
func (f *Fault) IsClaimedBy(guard workload.Form) bool {
	part := f.DatabasePart()
	return guard.Protects() && (part == nil || guard.Idempotent && part != DatabaseFailover)
}
