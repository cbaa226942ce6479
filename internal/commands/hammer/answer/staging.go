package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/prose"
)

// This file words what happened on the user's own Redis.

type onUsersRedis struct{ table }

func (t onUsersRedis) whatRan(workers string) string {
	return fmt.Sprintf("%s under a lock. On %s, lease %s.", workers, t.r.Staging.Address, duration.Exact(t.r.Settings.TTL))
}

// blocks names the user's fault after what we saw of it.
func (t onUsersRedis) blocks() (string, [][]line) {
	label := tally.Failover.Title
	switch {
	case t.r.SawFailover() || !t.metFault():
	case t.r.SawRestart():
		label = "your restart"
	default:
		label = "your outage"
	}
	faults := slices.Concat(t.faults(), []line{t.line(1, label, t.failoverCell)}, t.unplanned(tally.Unseen))
	return "", [][]line{faults, t.data(), t.measures()}
}

func (t onUsersRedis) trend() []line { return t.wholeLines() }

func (t onUsersRedis) remarks() remarks {
	return remarks{
		method:           "chaos injected no fault. Two holds count as an overlap if both clients reported that they had the lock.",
		withoutViolation: "No two workers had the lock at once on your Redis",
	}
}

// entry is one thing that happened. Details has the time of each worker.
type entry struct {
	at      time.Time
	shared  string // names an event that each run notes
	Words   string
	Details []string
}

func (e entry) Clock() string { return e.at.Format("15:04:05.0") }

// entries returns the outages, the overlaps and the times that we could not see, in their order.
func (t table) entries() (all []entry) {
	if t.r.Staging == nil {
		return nil
	}
	for _, l := range t.locks {
		for _, x := range l.Interruptions() {
			all = append(all, t.outage(l, x))
		}
	}
	for _, row := range t.r.Rows {
		if row.Journal != nil {
			all = append(all, t.entriesOf(row)...)
		}
	}
	for _, at := range t.r.Staging.NameMoved {
		all = append(all, entry{at: at, Words: "The name of your Redis began to lead to another IP address."})
	}
	slices.SortStableFunc(all, func(a, b entry) int { return a.at.Compare(b.at) })
	const sameEvent = 1500 * time.Millisecond // each run asks the address once a second
	listed := map[string]time.Time{}
	return slices.DeleteFunc(all, func(e entry) bool {
		repeats := e.shared != "" && e.at.Sub(listed[e.shared]) < sameEvent
		listed[e.shared] = e.at
		return repeats
	})
}

func (t table) entriesOf(row *tally.Row) (all []entry) {
	d := row.Journal
	add := func(at time.Duration, shared, words string) {
		all = append(all, entry{at: d.Began.Add(at), shared: shared, Words: words})
	}
	for _, x := range d.Overlaps {
		add(x.From, "", t.overlap(row, x))
	}
	for _, x := range d.Stoppages {
		add(x.From, "", t.stoppage(row, x))
	}
	for _, x := range d.Answers {
		add(x.From, string(x.Cause), fmt.Sprintf("For %s, our new connections found that %s.", duration.Seconds(x.Length), causes[x.Cause]+inBrackets(x.Said)))
	}
	for _, at := range d.NewPrimaries {
		words := "The address led to a new or restarted server."
		if slices.Contains(d.Restarts, at) {
			words = "The server had restarted."
		}
		add(at, "new primary", words)
	}
	for _, x := range d.Interferences {
		add(x.From, x.Said, "The proxy of chaos interfered"+inBrackets(x.Said)+".")
	}
	for _, x := range d.Blind {
		add(x.From, "stall", "We saw nothing for "+duration.Seconds(x.Length)+", because this machine stalled.")
	}
	return all
}

var causes = map[trial.Cause]string{
	trial.Denied:      "the server refused our login or our key",
	trial.Unreachable: "the server was unreachable",
	trial.NoWrites:    "the server took no writes",
	trial.OldPrimary:  "workers still worked on the old primary, so a new process would have been a second holder",
	trial.LeftoverKey: "a leftover key blocked the lock",
	trial.Refusals:    "the guard refused each holder",
	trial.OurFault:    "chaos delayed the holder",
	trial.Client:      "the lock was free on a working server",
}

func inBrackets(said string) string {
	if said == "" {
		return ""
	}
	return " (" + clean.Line(said, longestError) + ")"
}

func (t table) stoppage(row *tally.Row, x trial.Stoppage) string {
	words := "No work" + t.of(row.Lock)
	if len(t.guards()) > 1 {
		words += " " + withGuard(row)
	}
	words += " for " + duration.Seconds(x.Length)
	if x.Lasts {
		words += ", until the end"
	}
	why := lists.Map(x.Causes, func(a trial.Answer) string { return causes[a.Cause] + " for " + duration.Seconds(a.Length) })
	switch len(why) {
	case 0:
		return words + "."
	case 1:
		return words + ": " + causes[x.Causes[0].Cause] + "."
	}
	return words + ": " + plural.List(why, "and") + "."
}

// failoverCell has no count, because all runs of a lock meet the same failover.
func (t table) failoverCell(l *tally.Lock) cell {
	tries := l.Cell(tally.Failover)
	switch end := l.End(); {
	case end == nil || tries.Worst() == trial.Broke:
	case end.Cause == trial.OldPrimary:
		return cell{Text: "old primary", Tone: bad}
	case end.Cause == trial.Client:
		return cell{Text: "never back", Tone: bad}
	}
	return outcomeCell(tries.Worst(), tries.With(tries.Worst()))
}

// ends has a paragraph for each lock whose runs did not end well: what a new connection met, and what to do.
func (t table) ends() (all []document.Block) {
	for _, l := range t.locks {
		end := l.End()
		if end == nil || t.r.Unfinished != "" {
			continue
		}
		words, blamesClient := t.onEnd(end)
		why := t.causeSentences(l.Rows[0].Causes)
		all = append(all, decided(joined(l.Name+": "+words, why))...)
		if k := l.FailoverMet(); blamesClient {
			all = append(all, remedy(l.Remedy(k), k, &tally.Service{Never: 1}, why != "")...)
		}
	}
	return all
}

func (t table) onEnd(end *trial.Answer) (words string, blamesClient bool) {
	const noVerdict = " So this test says nothing about the client. "
	accepted := ""
	if slices.Contains(t.r.Accept, tally.NeverBack) {
		accepted = " You have accepted that."
	}
	switch met := "at the end, " + causes[end.Cause] + inBrackets(end.Said) + "."; end.Cause {
	case trial.Denied:
		return met + noVerdict + "Check the user and its ACL. If the password expires, keep the new one in --password-file, which chaos reads again at each connect.", false
	case trial.Unreachable:
		return met + noVerdict + "Check the server and the network. If the failover was still under way, repeat the test with a longer --for.", false
	case trial.NoWrites:
		return met + noVerdict + "Repair that server. If it is a replica, use the address that always leads to the primary. A Sentinel group has no such address: test it without --redis, with --locks sentinel.", false
	case trial.Interfered:
		return "the proxy of chaos interfered" + inBrackets(end.Said) + "." + noVerdict + "docs/your-redis.md explains each interference.", false
	case trial.LeftoverKey:
		return fmt.Sprintf("the server answers, but the key %s has blocked the lock for %s, which is longer than its lease. "+
			"Let the lock set the key and its expiry in one command, and let no failed holder extend it.", end.Said, duration.Seconds(end.Length)), false
	case trial.OldPrimary:
		return "the address leads to a new primary, but workers still work on the old one. A new process would be a second holder." + accepted +
			" No client setting helps, because the client gets no error. Let your failover close the connections of the old primary, or make it a replica.", false
	}
	return "the server answers a new connection, but workers never recovered. So the client is to blame." + accepted, true
}

func (t table) outage(l *tally.Lock, x tally.Interruption) entry {
	e, workers := entry{at: x.At}, t.r.Settings.Workers*len(l.Rows)
	var back []time.Duration
	for _, a := range x.Hit {
		e.Details = append(e.Details, a.Worker+": "+absenceCell(a).Text)
		if !a.Never {
			back = append(back, a.Length)
		}
	}
	var parts []string
	if back != nil {
		parts = append(parts, fmt.Sprintf("%d of %d workers were without service for %s.", len(back), workers, between(slices.Min(back), slices.Max(back))))
	}
	switch {
	case x.Never > 0 && t.r.Unfinished != "":
		parts = append(parts, fmt.Sprintf("%d of %d workers were still without service when the test was stopped, %.0f s later.", x.Never, workers, x.Length.Seconds()))
	case x.Never > 0:
		parts = append(parts, fmt.Sprintf("%d of %d workers never recovered, in the %.0f s until the end.", x.Never, workers, x.Length.Seconds()))
	}
	longest := slices.MaxFunc(x.Hit, func(a, b trial.Absence) int { return int(a.Length - b.Length) })
	e.Words = "Outage" + t.of(l.Name) + ": " + strings.Join(parts, " ") + " " + said(longest)
	return e
}

// of names a lock if the call has several.
func (t table) of(lock string) string {
	if len(t.locks) == 1 {
		return ""
	}
	return " of " + lock
}

func (t table) overlap(row *tally.Row, x tally.Overlap) string {
	what := "a second worker got the lock"
	if x.Rivals > 1 {
		what += fmt.Sprintf(" %d times within %s", x.Rivals, duration.Seconds(x.Length))
	}
	return fmt.Sprintf("Overlap%s %s: %s. %s.", t.of(row.Lock), withGuard(row), what, prose.Capital(t.loss(x.Lost)))
}

// loss says what an incident has cost.
func (t table) loss(n int64) string {
	switch {
	case n < 0:
		return "the counter rose by " + fmt.Sprint(-n)
	case t.r.Settings.IsCounter():
		return plural.Either(n, "increment lost", "increments lost")
	}
	return plural.Count(n, "wrong write")
}

// watched says when the workers worked, or returns "".
func (t table) watched() string {
	var from, to time.Time
	for _, row := range t.r.Rows {
		if d := row.Journal; d != nil && (from.IsZero() || d.Began.Add(d.From).After(from)) {
			from, to = d.Began.Add(d.From), d.Began.Add(d.To)
		}
	}
	if from.IsZero() {
		return ""
	}
	words := fmt.Sprintf("What happened from %s to %s", from.Format(time.DateTime), to.Format("15:04:05 -07:00"))
	if t.entries() == nil {
		return words + ": no outage and no overlap."
	}
	return words + ":"
}

// journal lists the first entries. The details have all, with the time of each worker.
func (t table) journal() []document.Block {
	const most = 20
	entries, omitted := t.entries(), 0
	var first, all []document.Item
	for i, e := range entries {
		if i < most {
			first = append(first, document.Item{Text: e.Clock() + " " + e.Words})
		}
		all = append(all, document.Item{Text: e.Clock() + " " + e.Words, Parts: e.Details})
	}
	var notes []string
	if entries == nil {
		notes = append(notes, t.watched())
	}
	if len(entries) > most {
		notes = append(notes, "The page has "+plural.Either(len(entries)-most, "more entry", "more entries")+".")
	}
	for _, row := range t.r.Rows {
		omitted += cmp.Or(row.Journal, new(tally.Journal)).Omitted
	}
	if omitted > 0 {
		notes = append(notes, fmt.Sprintf("This list had no room for %d later events. The histories of the runs have them.", omitted))
	}
	whole := document.Details{From: document.Page, Summary: "Each entry, with the time of each worker", IsFolded: true, Blocks: []document.Block{document.List{Items: all}}}
	return append([]document.Block{document.List{Title: t.watched(), Items: first}, whole}, document.Paragraphs(document.Usual, notes...)...)
}

func (t table) metFault() bool {
	return slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return len(l.Cell(tally.Failover)) > 0 })
}

// onNoFailover returns "" unless a test of the user's own Redis has seen no replica take over.
func (t table) onNoFailover() string {
	switch {
	case t.r.Staging == nil || t.r.SawFailover():
		return ""
	case !t.metFault():
		return "We saw no failover, so this test says nothing about one."
	case t.r.SawRestart():
		return "The server restarted, and no replica took over. So this test says nothing about a failover."
	}
	return "We saw an outage, but no replica that took over. So this test may say nothing about a failover. To tell a failover from a restart, chaos needs permission to run INFO."
}

// stagingNotes says what we could not see.
func (t table) stagingNotes() []string {
	if t.r.Staging == nil {
		return nil
	}
	all := append(t.allWorkers(), "We cannot see inside your servers, so we do not blame the client for an overlap.")
	if locksOf(t.r, func(row *tally.Row) bool { return row.TwoHolders > 0 }) == nil {
		all = append(all, "A failover gives two holders only if the work outlasts it, so use your own --ttl and --work.")
	}
	if locks := locksOf(t.r, func(row *tally.Row) bool { return row.OurClient }); locks != nil {
		all = append(all, fmt.Sprintf("The client of %s is go-redis, which reconnects on READONLY. Most other clients do not, so try yours, as with --locks redis-py@8.2.1.", plural.List(locks, "and")))
	}
	for _, row := range t.r.Rows {
		all = append(all, cmp.Or(row.Journal, new(tally.Journal)).Cautions...)
	}
	return lists.Distinct(all)
}
