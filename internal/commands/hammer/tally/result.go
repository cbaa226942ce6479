// Package tally counts what happened in the runs of a hammer. It reads only their verdicts, and judges nothing. The
// size of its result does not grow with the number of runs.
package tally

import (
	"slices"
	"time"

	"lockchaos/checker/diagnosis"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/evidence"
	"lockchaos/internal/commands/odds"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lists"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// The files in the folder of a hammer.
const (
	File  = "hammer.json"
	Page  = "hammer.html"
	Plots = "hammer.svg"
)

// Version is the version of the format of File.
const Version = 1

// Method rises with a release whose trials differ so much that compare must not hold its counts, cells or bugs against
// earlier ones. 11c2542e had 6.
const Method = 7

// Result is a whole call. Its JSON form is File.
type Result struct {
	Version  int             `json:"version"`
	Method   int             `json:"method,omitempty"`
	Command  string          `json:"command"`
	World    string          `json:"world"`
	Started  time.Time       `json:"started"`
	Machine  results.Machine `json:"machine"`
	Settings Settings        `json:"settings"`
	Rounds   int             `json:"rounds"`
	// Repeats counts the trials that ran in place of disturbed ones. The rows have both.
	Repeats int `json:"repeats,omitempty"`
	// Staging is nil unless the locks were on the user's own Redis.
	Staging *Staging `json:"staging,omitempty"`
	// Skipped has the kinds of fault that no lock got, although the call asked for them.
	Skipped []Skip `json:"skipped,omitempty"`
	// SkippedLocks has the locks that the servers of the call could not run.
	SkippedLocks []string `json:"skipped_locks,omitempty"`
	// RedisSettings says which settings of a user's Redis the runs had.
	RedisSettings []string `json:"redis_settings,omitempty"`
	// Libraries has NAME@VERSION for each library to which the user has given a version.
	Libraries []string `json:"libraries,omitempty"`
	// Accept has the names of the bugs that do not fail the call.
	Accept []string `json:"accept,omitempty"`
	// Unfinished says why the call ended early.
	Unfinished string `json:"unfinished,omitempty"`
	// Caveats has what a reader must know about the way in which the runs were counted. NoAdvice says why that supports
	// no advice.
	Caveats  []string `json:"caveats,omitempty"`
	NoAdvice string   `json:"no_advice,omitempty"`
	// HasPicture is set if the folder has Porcupine's picture, in the file Picture.
	HasPicture bool   `json:"has_picture,omitempty"`
	Picture    string `json:"-"`
	Rows       []*Row `json:"rows"`
	// Year is nil unless the call has asked for an annual estimate, and has finished.
	Year *annual.Year `json:"year,omitempty"`
	// Shard is set if the call had only a share of its rounds.
	Shard *results.Shard `json:"shard,omitempty"`
	// Merged is set for a sum of shards.
	Merged *results.Merged `json:"merged,omitempty"`

	// unread has the fields of a saved file that these types lack.
	unread any
}

// Overruns says how many of the user's jobs outlast a lease.
type Overruns struct {
	Lease time.Duration `json:"lease"`
	odds.Outlasting
}

// Settings are the user's numbers.
type Settings struct {
	Workers  int    `json:"workers"`
	Workload string `json:"workload"`
	// Resource is "postgres", or "" if the data is in Redis.
	Resource  string        `json:"resource,omitempty"`
	TTL       time.Duration `json:"ttl"`
	LeastWork time.Duration `json:"least_work"`
	MostWork  time.Duration `json:"most_work"`
	// IsShortened is set if the lease or the work are shorter than the user's. TrueTTL is then a lease that was.
	IsShortened bool          `json:"shortened,omitempty"`
	TrueTTL     time.Duration `json:"true_ttl,omitempty"`
	// HadOverruns is set if the work was shortened because a lock could not finish a job within its lease.
	HadOverruns bool `json:"had_overruns,omitempty"`
	// Overruns is set if the user's jobs may outlast the lease.
	Overruns *Overruns `json:"overruns,omitempty"`
	// Rest is the time between a release and the next try of that worker. Retry is the mean time after a failed try.
	Rest  time.Duration `json:"rest"`
	Retry time.Duration `json:"retry"`
	// WantedRetry is the Retry of five workers. It is set only if more workers had to try less often.
	WantedRetry time.Duration `json:"wanted_retry,omitempty"`
	// Spacing is the least mean time between two tries of a worker.
	Spacing time.Duration `json:"spacing,omitempty"`
	// FastForward is set if the simulation left out the trials that decide nothing.
	FastForward bool          `json:"fast_forward,omitempty"`
	For         time.Duration `json:"for"`
	Every       time.Duration `json:"every,omitempty"`
	Seed        int64         `json:"seed"`
	// Keys is the number of locks in the year, if the user gave it. The table has one.
	Keys int `json:"keys,omitempty"`
	// Cores are the assumed cores of a worker, if the user gave them.
	Cores int `json:"cores,omitempty"`
	// SideBySide is the number of trials of each fault if each has servers of its own, and otherwise 0.
	SideBySide int `json:"side_by_side,omitempty"`
	// Faults has the planned kinds. LaggingTTL and ReturningTTL are the leases in the rounds of lagging-crash and returning-master.
	Faults       []string      `json:"faults,omitempty"`
	LaggingTTL   time.Duration `json:"lagging_ttl,omitempty"`
	ReturningTTL time.Duration `json:"returning_ttl,omitempty"`
	// LongerTTLs has the lease of each fault whose own rounds had a longer one than TTL. Results up to 0.12.0 lack it.
	LongerTTLs map[string]time.Duration `json:"longer_ttls,omitempty"`
	// With random faults, Rounds is the planned number, and RoundLength the time of the faults in each.
	Rounds      int           `json:"rounds,omitempty"`
	RoundLength time.Duration `json:"round_length,omitempty"`
}

// IsCounter reports whether the workers add 1 to a counter.
func (s Settings) IsCounter() bool { return s.Workload == workloads.Default().Name }

// Skip says why a kind of fault was left out.
type Skip struct {
	Kind string `json:"kind"`
	Why  string `json:"why"`
	// IsNamed is set if the user asked for this kind by its name. The call then cannot pass.
	IsNamed bool `json:"named,omitempty"`
}

// Row has the counts of one lock with one guard.
type Row struct {
	// Lock names the lock in a sentence. Series is the same name without the version of a library.
	Lock   string `json:"lock"`
	Series string `json:"series"`
	// Folder begins the names of the folders of its runs.
	Folder string `json:"folder,omitempty"`
	Guard  string `json:"guard"`
	// Label names the guard in the table, such as "fenced".
	Label string `json:"label"`
	// Guarded is set if the guard promises right data, whatever the lock does.
	Guarded bool `json:"guarded,omitempty"`
	// AddedToken is set if the guard checks a token that is ours, not the library's.
	AddedToken bool `json:"added_token,omitempty"`
	Setup
	Counts
	// Dropped is the part of Counts whose runs were not kept. It has no evidence, and no plot.
	Dropped *Counts `json:"dropped,omitempty"`
	// Remedies has the setting of the client against each kind of failover that kept workers away. Only the first row of a lock has it.
	Remedies map[string]*Remedy `json:"mends,omitempty"`
	// Evidence shows each cause and bug among random faults. Only the first row of a lock has it.
	Evidence []*Evidence `json:"evidence,omitempty"`
	// Search is nil unless the faults were searched. versus.json has it beside the counts.
	Search *Search `json:"-"`
}

// Setup describes a lock before its runs.
type Setup struct {
	Machines int `json:"machines,omitempty"`
	// Settings has a sentence for each way in which the servers and the client differ from their defaults.
	Settings []string `json:"settings,omitempty"`
	// SettingValues has each setting of those sentences by itself. Results up to 0.11.0 lack it.
	SettingValues []string `json:"setting_values,omitempty"`
	// These settings decide cells. Persistence is set for Redis, and DownAfter for Sentinels. SlowerTry is the time that we
	// give a try of redsync, if that is above its default.
	Persistence string        `json:"persistence,omitempty"`
	DownAfter   time.Duration `json:"down_after,omitempty"`
	SlowerTry   time.Duration `json:"slower_try,omitempty"`
	// Changed names the defaults of a library that its adapter has changed for a short lease.
	Changed string `json:"changed_defaults,omitempty"`
	// HasShortTimers is set if the other timers of Sentinel are not those of Redis.
	HasShortTimers bool `json:"short_timers,omitempty"`
	// HasOwnSettings is set if the servers have :stock or the user's settings.
	HasOwnSettings bool `json:"own_settings,omitempty"`
	// Group is set if the user's servers may not fail over as ours do. It is the condition of each recovery time.
	Group *deployment.Group `json:"group,omitempty"`
	// HasOwnTimeouts is set if the user has chosen the lease or the down-after.
	HasOwnTimeouts bool `json:"own_timeouts,omitempty"`
	// NoEviction is set if a server with a full memory refuses writes.
	NoEviction bool `json:"no_eviction,omitempty"`
	// Client is the library that talks to Redis, if we know it.
	Client string `json:"client,omitempty"`
	// Place is the position in --locks, from 1. It is set for an adapter whose name differs from another only by a number.
	Place int `json:"place,omitempty"`
	// Voters is the number of servers of a lock that needs a majority of them.
	Voters int `json:"voters,omitempty"`
	// NotApplicable has the kinds of fault for which the lock has no part to hit.
	NotApplicable []string `json:"not_applicable,omitempty"`
	// Key is set if we have learned the key of the lock. Unseen says why we could not, so that the lock got no fault.
	Key    string   `json:"key,omitempty"`
	Unseen *Problem `json:"unseen,omitempty"`
	// Explore is the command that searches a user's own lock for bugs, if explore has its servers.
	Explore string `json:"explore,omitempty"`
	// Wait says why the client waits for a server that gives no answer. Fix is the advice against it, if the user has chosen the client.
	Wait Wait               `json:"waits,omitempty"`
	Fix  *deployment.Advice `json:"fix,omitempty"`
	// OurClient is set if a failover behind one address meets the go-redis of a built-in lock. Lags is set if its replica lags.
	OurClient bool `json:"our_client,omitempty"`
	Lags      bool `json:"lags,omitempty"`
	// AddressGap is the time in which the address leads nowhere after dropped connections. WithLongGap is the text of
	// --locks for a gap of 30 s.
	AddressGap  time.Duration `json:"address_gap,omitempty"`
	WithLongGap string        `json:"with_long_gap,omitempty"`
	releasedSetup
}

// Counts are the facts of one run, or the sum of several.
type Counts struct {
	Runs int `json:"runs"`
	// Disturbed counts the runs in which a busy machine made processes wait.
	Disturbed int `json:"disturbed,omitempty"`
	// Worked is the time from the first grant to the last call of a worker.
	Worked time.Duration `json:"worked,omitempty"`
	// Added counts the writes that the resource accepted, also if their replies were lost. Value is its value at the end, and Lost is what this lacks.
	Added int64 `json:"added"`
	Value int64 `json:"value"`
	Lost  int64 `json:"lost"`
	// Acquires counts the calls for the lock that got an answer. Handovers counts the grants to another worker than the one before.
	Acquires  int `json:"tries,omitempty"`
	Handovers int `json:"handovers,omitempty"`
	// Held is the time in which a worker relied on the lock.
	Held time.Duration `json:"held,omitempty"`
	// Won and Wasted count the trials for a free lock, away from faults: those that got it, and those after which nobody had it.
	Won    int `json:"won,omitempty"`
	Wasted int `json:"unwon,omitempty"`
	// Bare counts those of Won that had only a bare majority of the servers.
	Bare int `json:"bare_majorities,omitempty"`
	// WrongWrites counts the writes that undid others, or broke a rule of the workload. Damage counts the findings
	// about wrong data. Such a finding can also be a write that has raised the counter again.
	WrongWrites int `json:"wrong_writes,omitempty"`
	Damage      int `json:"damage"`
	// Refused counts the reads and writes that the guard refused, and Rightful those of a worker that had the lock.
	Refused  int `json:"refused"`
	Rightful int `json:"rightful,omitempty"`
	// FallenTokens counts the grants whose token was not above an earlier one, because a server had lost it.
	FallenTokens int `json:"fallen_tokens,omitempty"`
	// Outage is the longest one. Outages has the longest one for each kind of fault.
	Outage  Outage                   `json:"outage"`
	Outages map[string]time.Duration `json:"outages,omitempty"`
	// Holders and Data are Porcupine's worst answers: whether one worker at a time had the lock, and whether the
	// writes are linearizable. Each is ok, illegal or unknown.
	Holders string `json:"holders"`
	Data    string `json:"data"`
	// Unchecked counts the runs in which Porcupine gave up on the holders.
	Unchecked int `json:"unchecked,omitempty"`
	// TwoHolders counts the incidents in which two workers had the lock at once.
	TwoHolders int `json:"two_holders"`
	// Faults counts the faults with a proven effect, and Broken those of them during which two workers had the lock.
	// The keys are kinds of fault. Incidents also has the kinds without a fault.
	Faults    map[string]int  `json:"faults"`
	Broken    map[string]int  `json:"broken,omitempty"`
	Incidents map[string]Harm `json:"incidents"`
	// Hindered counts the faults whose trials were disturbed, or untested after a slow restart, and
	// HinderedBroken those of them that still broke the lock. Faults and Broken include them.
	Hindered       map[string]int `json:"hindered,omitempty"`
	HinderedBroken map[string]int `json:"hindered_broken,omitempty"`
	// Trials has the outcomes of the trials. LastTrial is the last one of a single run.
	Trials    []Trials      `json:"trials,omitempty"`
	LastTrial NumberedTrial `json:"-"`
	// Jobs has the result of each kind that hits the database. Damage, Data and Wrong leave out a damaged job if the guard
	// does not claim that kind, but Data has it for a combination.
	Jobs map[string]Jobs `json:"jobs,omitempty"`
	// Examples has the first incidents of each kind, in order.
	Examples []Incident `json:"examples,omitempty"`
	// Bugs has the first bug of each name.
	// Doubts is the same for the findings that recur, but that a busy machine may have caused.
	Bugs   []Bug `json:"mistakes,omitempty"`
	Doubts []Bug `json:"doubts,omitempty"`
	// Noted has the first of each other finding that blames or suspects the client.
	Noted []Bug `json:"noted,omitempty"`
	// Each of these is the first of its sort. A gap keeps a run from proving what it should.
	Wrong *Problem `json:"wrong,omitempty"`
	Stuck *Problem `json:"stuck,omitempty"`
	Gap   *Problem `json:"gap,omitempty"`
	Error *Problem `json:"error,omitempty"`
	// Causes says why workers never got the lock again, unless a failover behind one address was the reason.
	Causes []diagnosis.Diagnosis `json:"causes,omitempty"`
	// SeenClient is the name that the Redis client of an adapter has announced.
	SeenClient string `json:"seen_client,omitempty"`
	// Stranded is the first run in which workers never came back.
	Stranded *Stranding `json:"stranded,omitempty"`
	// Service has the times without service for each kind of failover behind one address.
	Service map[string]*Service `json:"service,omitempty"`
	// Journal is nil unless the run was on the user's own Redis.
	Journal *Journal `json:"diary,omitempty"`
	// Random is nil unless the faults were random. Incidents then has their causes.
	Random *Statistics `json:"random,omitempty"`

	Plot evidence.Plot `json:"plot"`
	// FirstPlot has the first run, if Plot has too many faults to show them.
	FirstPlot *evidence.Plot `json:"first_plot,omitempty"`
	first     *evidence.Plot
}

// Harm sums up incidents. Lost counts lost updates, or for other workloads the writes that broke a rule.
type Harm struct {
	N    int   `json:"n"`
	Lost int64 `json:"lost"`
}

// Outage is the longest outage, with the kind of its fault.
type Outage struct {
	Length time.Duration `json:"length"`
	Kind   string        `json:"kind,omitempty"`
}

// Problem is a fact of one run. Run is its folder within that of the call.
type Problem struct {
	Words string `json:"words"`
	Run   string `json:"run,omitempty"`
}

// GuardOf returns the guard of a workload, both by name. A later release may have saved one that this one lacks, which
// gives the zero value.
func GuardOf(work, guard string) workload.Form {
	w, _ := workloads.Find(work)
	form, _ := w.Form(guard)
	return form
}

// FormOf returns the guard of a row.
func (r *Result) FormOf(row *Row) workload.Form { return GuardOf(r.Settings.Workload, row.Guard) }

// ChecksTokens reports whether the guard of a row is a fence.
func (r *Result) ChecksTokens(row *Row) bool { return r.FormOf(row).Relies == workload.Tokens }

// FirstIncident returns the incident that an answer tells, and its row. Wrong data behind a guard comes first,
// then other losses. Both are nil if there was no incident.
func (r *Result) FirstIncident() (*Row, *Incident) {
	for _, fits := range []func(*Row, Incident) bool{
		func(row *Row, x Incident) bool { return x.Lost > 0 && row.Guarded },
		func(_ *Row, x Incident) bool { return x.Lost > 0 },
		func(*Row, Incident) bool { return true },
	} {
		for _, row := range r.Rows {
			if i := slices.IndexFunc(row.Examples, func(x Incident) bool { return fits(row, x) }); i >= 0 {
				return row, &row.Examples[i]
			}
		}
	}
	return nil, nil
}

// Copy returns a result whose rows have their own numbers. They share their maps and lists.
func (r *Result) Copy() Result {
	c := *r
	c.Rows = lists.Map(r.Rows, func(row *Row) *Row { return new(*row) })
	return c
}

// IsThrottled reports whether the workers tried about as often as the size of a history allows.
func (r *Result) IsThrottled(row *Row) bool {
	allowed := float64(r.Settings.Workers) * row.Worked.Seconds() / r.Settings.Spacing.Seconds()
	return float64(row.Acquires) > 0.9*allowed && row.Worked > 0
}

// IsFastCrowd reports whether a fast-forward has so many workers that only one run of each lock has all of them.
func (s Settings) IsFastCrowd() bool {
	const crowd = 10
	return s.FastForward && s.Workers > crowd
}
