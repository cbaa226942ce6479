package table

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/cluster"
	"lockchaos/internal/column"
	"lockchaos/report/clean"
	"lockchaos/scenario"
)

// This file has the texts around the tables: settings, limits and missing results.

// Heading says where and with which numbers the locks ran.
func (t *Table) Heading() string {
	s, where := t.Settings, "Real servers"
	if t.World == scenario.Simulation {
		where = "Simulated"
	}
	text := fmt.Sprintf("%s: %s, %d clients, TTL %s, work %s", where, s.Workload, s.Hosts, s.TTL, s.Work)
	if s.Persistence != "" && slices.ContainsFunc(t.Locks, func(l *Lock) bool { return l.Setup.Persistence == s.Persistence }) {
		text += ", persistence " + s.Persistence
	}
	if slices.ContainsFunc(t.Locks, func(l *Lock) bool { return l.Setup.DownAfter == s.DownAfter && !l.elects() }) {
		text += ", down-after " + s.DownAfter.String()
	}
	return text
}

// Columns says what a reader must know to compare the columns.
func (t *Table) Columns() []string { return append(t.setups(), t.caveats()...) }

// setups names the servers and the safeguards of the columns.
func (t *Table) setups() []string {
	all := []string{t.serversLegend()}
	who, what := clauses(t.Locks, func(l *Lock) string { return strings.Join(l.Safeguards(), ", ") })
	for i := range who {
		all = append(all, who[i]+": "+what[i])
	}
	return all
}

func (t *Table) serversLegend() string {
	var servers []string
	for _, l := range t.Locks {
		name := cmp.Or(l.Head, l.Name)
		if slices.ContainsFunc(t.Locks, func(o *Lock) bool { return o.Head != "" && o.Head == l.Head && o.Topology != l.Topology }) {
			name = l.Label()
		}
		if text := name + ": " + l.Topology; !slices.Contains(servers, text) {
			servers = append(servers, text)
		}
	}
	plain := where(t.Locks, func(l *Lock) bool { return l.Variant == column.Plain })
	switch {
	case plain == nil:
	case len(where(plain, (*Lock).isJustStock)) == len(plain):
		servers = append(servers, column.Plain+": the defaults of Redis and of the client, with our times")
	default:
		servers = append(servers, column.Plain+": not hardened")
	}
	return strings.Join(servers, "; ")
}

// hasOwnSettings reports whether the user gave the column other settings than hardened.
func (l *Lock) hasOwnSettings() bool {
	return !slices.Contains([]string{"", column.Plain, column.Hardened}, l.Variant)
}

// isJustStock reports whether the column is stock, and neither a setting nor --persistence has changed it.
func (l *Lock) isJustStock() bool {
	return l.Stock && !l.hasOwnSettings() && l.Setup.Persistence == cluster.PersistNone
}

// warnings returns the limits that even the short answer must name.
func (t *Table) warnings() (all []string) {
	if t.Method < method {
		all = append(all, "An earlier release made this table, and missed some failures. Repeat it before you rely on a \"no\"")
	}
	for _, l := range t.Locks {
		for _, caveat := range l.Caveats {
			all = append(all, l.Label()+": "+clean.Line(caveat, 3*width))
		}
	}
	return all
}

// ownSettings lists the settings of the columns that the user has set up. For the others, it says whether they are
// stock. rest says where all settings are.
func (t *Table) ownSettings(rest string) (all []string) {
	var stock, ours []*Lock
	if t.WhySimulated != "" {
		all = append(all, t.WhySimulated)
	}
	for _, l := range t.Locks {
		switch taken := l.SettingsTaken(); {
		case l.hasOwnSettings():
			all = append(all, taken...)
		case l.isJustStock():
			stock = append(stock, l)
		case taken != nil:
			ours = append(ours, l)
		}
	}
	var parts []string
	if stock != nil {
		parts = append(parts, list(t.names(stock), "and")+" ran stock, with our times")
	}
	switch {
	case ours == nil:
	case len(ours) == len(t.Locks):
		parts = append(parts, "No column is stock"+examplesOf(ours))
	case len(ours)+len(stock) == len(t.Locks):
		parts = append(parts, "The others are not stock")
	default:
		parts = append(parts, "Not stock: "+list(t.names(ours), "and")+examplesOf(ours))
	}
	if parts == nil {
		return all
	}
	return append(all, strings.Join(parts, ". ")+": see "+rest+".")
}

// examplesOf returns a further sentence with those of our settings that change most cells, or "".
func examplesOf(columns []*Lock) string {
	var unusual string
	for _, l := range columns {
		unusual += strings.Join(l.SettingsTaken(), " ")
	}
	examples := where([]string{"appendonly yes", "allkeys-lru", "down-after 1s", "tries=1"}, func(s string) bool { return strings.Contains(unusual, s) })
	if examples == nil {
		return ""
	}
	return ". We set " + strings.Join(examples, ", ") + " and more"
}

// caveats says what makes a column less like the others.
func (t *Table) caveats() (all []string) {
	var added, piped, led []string
	for _, l := range t.Locks {
		if l.AddedToken && !slices.Contains(added, l.Head) {
			added = append(added, l.Head)
		}
		if l.elects() && l.Setup.DownAfter == 0 { // otherwise the first member leads
			led = append(led, l.Label())
		}
		if len(l.Command) > 0 && t.World != scenario.Simulation {
			piped = append(piped, l.Label())
		}
	}
	if added != nil {
		all = append(all, list(added, "and")+": has no token of its own. This test adds one for the fences")
	}
	if led != nil {
		all = append(all, list(led, "and")+": a fault hits the first member. The outage is longer if that is the leader")
		all = append(all, t.about(func(l *Lock) bool { return l.Options["fail_fast"] == true }, "its client does not wait for a hung server, but that of "+list(led, "and")+" may")...)
	}
	if piped != nil {
		all = append(all, list(piped, "and")+": its cost includes a pipe and a proxy, so it is too high")
	}
	return all
}

// Gap is a missing result.
type Gap struct {
	// Words is plain. Reason is the message of the run, which only a terminal shows.
	Words, Reason, Page string
}

// Gaps lists the results that are missing although they were planned. A figure that a busy machine spoilt is none.
func (t *Table) Gaps() []Gap {
	var all []Gap
	unrun := 0
	for c := range t.cells() {
		if i := slices.IndexFunc(c.Doubts, func(d string) bool { return d != notRun }); i >= 0 {
			all = append(all, Gap{fmt.Sprintf("%s, %s: a run proved nothing", c.lock.Label(), c.row.Title), clean.Line(c.Doubts[i], 2*width), c.Page})
		} else if len(c.Doubts) > 0 {
			unrun++
		}
	}
	if unrun > 0 {
		all = slices.Insert(all, 0, Gap{Words: fmt.Sprintf("runs of %d cells were not done", unrun)})
	}
	if t.Unfinished != "" {
		all = append(all, Gap{Words: "the search in the simulation did not finish", Reason: clean.Line(t.Unfinished, 2*width)})
	}
	for _, l := range t.Locks {
		if l.Cost.Error != "" {
			all = append(all, Gap{Words: l.Label() + ": the cost could not be measured", Reason: clean.Line(l.Cost.Error, 2*width)})
		}
	}
	return all
}

// Busy explains the cells without a figure, or returns "".
func (t *Table) Busy() string {
	spoilt := slices.ContainsFunc(slices.Collect(t.cells()), func(c *Cell) bool { return c.Busy })
	if !spoilt && !slices.ContainsFunc(t.Locks, func(l *Lock) bool { return l.Cost.Busy }) {
		return ""
	}
	return busy + ": other work disturbed each measurement"
}

func (t *Table) notes() []string {
	return slices.Concat(t.disagreements(), t.shortcuts(), t.clusterNotes(), t.reach())
}

// disagreements explains the cells in which two runs differ.
func (t *Table) disagreements() []string {
	var all []string
	same := 0
	for c := range t.cells() {
		cell := c.lock.Label() + ", " + c.row.Title
		switch {
		case c.Simulated == "" || c.Simulated == Unclear || c.Answer == Unclear || t.World == scenario.Simulation:
		case c.Simulated.failed() == c.Answer.failed():
			same++
		case c.Answer.failed():
			all = append(all, cell+": the lock failed on real servers, but held in the simulation, where messages and timers take other times.")
		default:
			all = append(all, cell+": the lock held on real servers, but failed in the simulation. Rely on the worse answer.")
		}
		if c.Discarded != "" {
			all = append(all, fmt.Sprintf("%s: the lock failed in a try that the machine disturbed, which is another test than this row. See %s.", cell, c.Discarded))
		}
	}
	if same > 0 {
		all = append(all, fmt.Sprintf("The simulation gives the same answer as the real servers in %d cells.", same))
	}
	return all
}

// The defaults of redsync and of Sentinel stand for production.
const (
	usualTTL       = 8 * time.Second
	usualDownAfter = 30 * time.Second
)

// about returns a note for the locks that it concerns, or nothing.
func (t *Table) about(concerns func(*Lock) bool, text string) []string {
	var labels []string
	for _, l := range t.Locks {
		if concerns(l) {
			labels = append(labels, l.Label())
		}
	}
	if labels == nil {
		return nil
	}
	return []string{list(labels, "and") + ": " + text}
}

func hasSentinels(l *Lock) bool { return l.System.Sentinels > 0 }

// shortcuts names the settings that are shorter than in production.
func (t *Table) shortcuts() []string {
	var all []string
	if ttl := t.Settings.TTL; ttl < usualTTL {
		all = append(all, fmt.Sprintf("The TTL of %s is shorter than in production (redsync's default is %s). An outage that waits for a lease grows with it: set --ttl.", ttl, usualTTL))
	}
	return slices.Concat(all,
		t.about(func(l *Lock) bool { return hasSentinels(l) && l.Theirs == nil && l.Setup.DownAfter < usualDownAfter },
			fmt.Sprintf("down-after is shorter than its default of %s. The outage of a failover grows with it: set --down-after.", usualDownAfter)),
		t.about(hasSentinels, "the Sentinels poll faster than by default, their failover-timeout is 2s instead of 3m, and their first election succeeds."),
		t.about(func(l *Lock) bool { return l.elects() && !l.System.Elects },
			"the servers' timeouts are set for short runs. The client has its default timeouts, so it may wait for a hung member."),
		t.about(func(l *Lock) bool { return l.System.Elects },
			"the election timeout is its default of 1s, unless the column sets down_after. A fault hits the leader, and in a further try a follower. The client knows all members, and ends its session if a request gets no answer."),
		t.about(func(l *Lock) bool { return l.System.Elects },
			"the cost with several clients is that of TryLock. Each try writes a key, and loses against any older key, also that of another loser. Lock waits in a queue instead."),
		t.about((*Lock).HasStandby, "PostgreSQL has no failover of its own. Here the standby is promoted when it has not reached the primary for down-after. The old primary becomes read-only when it is back."),
		t.about((*Lock).elects, "no round trip is added between the members, so an acquire on a real network costs one more."),
		t.about(func(l *Lock) bool { return l.Setup.Persistence == "always" }, "the cost of appendfsync always is that of the disk under TMPDIR. Yours may be much slower."),
	)
}

// reach says what the table assumes, and what it did not try.
func (t *Table) reach() []string {
	s := t.Settings
	return slices.Concat(
		[]string{
			fmt.Sprintf("\"No\" holds for the tries that were made, and is no proof. A holder without renewals keeps the lock for up to %s, 90 %% of its lease.", s.hold()),
			fmt.Sprintf("Outages use %s of work on a counter. A lasting fault is repaired after a lease and a failover would be over. A delayed request can then still take the lock for a client that has given up. In a split network, grants on either side count.", s.Work),
		},
		t.about(func(l *Lock) bool { return l.CanHarden() && !l.Hardened && t.hardenedTwin(l) == nil },
			"the column is not hardened. Add :"+column.Hardened+" to a lock to try the documented safeguards."),
		t.about(func(l *Lock) bool { return l.System.Quorum() > 1 },
			"a race needs no fault. If two clients ask at once, the winner may have just enough servers, such as three of five, and one server that loses the lock is then enough."),
		t.about(func(l *Lock) bool { return l.Lock.FailFast }, "redsync runs with fail_fast and context_timeout under faults. With its defaults, one hung node stalls every call."),
		t.about(func(l *Lock) bool { return l.Lock.Tries > 1 },
			"redsync repeats a refused try within one acquire, after a pause. That changes the outages, and the cost with several clients."),
		t.about(hasSentinels, "a master that wakes in the middle of its failover may still have a replica, which confirms a lock that its successor lacks."),
		t.about(func(l *Lock) bool { return l.Lock.Wait > 0 },
			"WAIT is no consensus: the lock is lost if Sentinel promotes a replica that did not answer it. See the scenario sentinel/wait-one."),
		t.about(func(l *Lock) bool { return l.Lock.Wait > 0 && !l.Lock.WaitOnExtend }, "only the acquire waits for a replica, not a renewal: add wait_on_extend=true."),
		t.about(func(l *Lock) bool { return l.Hardened && l.Lock.AcquireTimeout > 0 }, "an acquire has a timeout. If it waited for the failover, it would take a lock whose lease is over."),
		t.about((*Lock).HasStandby, "advisory locks are only in the memory of the primary, so each failover loses them. A synchronous standby does not change that."),
		t.about((*Lock).IsPostgres, "the lock lasts as long as its connection. During long work, the holder tests this connection three times in each TTL."),
		t.about(func(l *Lock) bool { return l.Setup.MinReplicas > 0 && !l.HasStandby() },
			"a master that is cut off accepts writes for min-replicas-max-lag, and up to 2 s more. Without WAIT, a lock from that time can outlast the failover."),
		t.about(func(l *Lock) bool { return l.Setup.RestartDelay > 0 }, "Redis has no setting for the delayed restart. Whatever starts the server must wait, with a correct clock."),
	)
}

// Versions returns the software and the machine.
func (t *Table) Versions() string {
	m := t.Machine
	all := append([]string{"server " + m.Redis}, slices.Sorted(maps.Values(m.Services))...)
	if m.Postgres != "" && m.Services[cluster.KindPostgres] == "" {
		all = append(all, "PostgreSQL "+m.Postgres)
	}
	for _, module := range slices.Sorted(maps.Keys(m.Modules)) {
		parts := strings.Split(module, "/")
		all = append(all, parts[min(2, len(parts)-1)]+" "+m.Modules[module])
	}
	return fmt.Sprintf("%s. %s on %s, %d processors, %s.", strings.Join(all, ", "), strings.TrimSpace("lockchaos "+m.Commit), m.OS, m.CPUs, t.Started.Format(time.DateOnly))
}

// SettingsTaken names the settings of a user's Redis, and each other one that is no default of Redis or of the client.
func (t *Table) SettingsTaken() (all []string) {
	if t.WhySimulated != "" {
		all = append(all, t.WhySimulated)
	}
	for _, l := range t.Locks {
		all = append(all, l.SettingsTaken()...)
	}
	return all
}
