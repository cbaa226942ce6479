package answer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/hammer/internal/tally"
	"lockchaos/internal/duration"
	"lockchaos/internal/plural"
	"lockchaos/internal/program"
)

// This file words what happened on the user's own Redis.

// entry is one thing that happened. Details has the time of each worker.
type entry struct {
	at      time.Time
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
	var blind time.Time // all runs have the same stalls
	for _, row := range t.r.Rows {
		if row.Journal == nil {
			continue
		}
		for _, x := range row.Journal.Overlaps {
			all = append(all, entry{at: row.Journal.Began.Add(x.From), Words: t.overlap(row, x)})
		}
		for _, x := range row.Journal.Blind {
			all = append(all, entry{at: row.Journal.Began.Add(x.From), Words: notSeen + duration.Seconds(x.Length) + ", because this machine stalled."})
		}
	}
	for _, at := range t.r.Staging.NameMoved {
		all = append(all, entry{at: at, Words: "The name of your Redis began to lead to another IP address."})
	}
	slices.SortStableFunc(all, func(a, b entry) int { return a.at.Compare(b.at) })
	return slices.DeleteFunc(all, func(e entry) bool {
		if !strings.HasPrefix(e.Words, notSeen) {
			return false
		}
		repeats := e.at.Sub(blind) < time.Second/2
		blind = e.at
		return repeats
	})
}

const notSeen = "We saw nothing for "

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
		parts = append(parts, fmt.Sprintf("%d of %d workers were still without service when the call was ended, %.0f s later.", x.Never, workers, x.Length.Seconds()))
	case x.Never > 0:
		parts = append(parts, fmt.Sprintf("%d of %d workers never came back, in the %.0f s until the end.", x.Never, workers, x.Length.Seconds()))
	}
	longest := slices.MaxFunc(x.Hit, func(a, b tally.Absence) int { return int(a.Length - b.Length) })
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
	return fmt.Sprintf("Overlap%s %s: %s. %s.", t.of(row.Lock), withGuard(row), what, capital(view{Result: t.r}.Loss(x.Lost)))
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
		return words + ": no outage and no overlap. A failover in this time did no harm that a worker noticed."
	}
	return words + ":"
}

// journal returns watched, and then at most some entries.
func (t table) journal(most int) (all []string) {
	entries, omitted := t.entries(), 0
	all = append(all, t.watched())
	for _, e := range entries[:min(most, len(entries))] {
		all = append(all, "  "+e.Clock()+"  "+e.Words)
	}
	if len(entries) > most {
		all = append(all, "The page has "+plural.Either(len(entries)-most, "more entry", "more entries")+".")
	}
	for _, row := range t.r.Rows {
		if row.Journal != nil {
			omitted += row.Journal.Omitted
		}
	}
	if omitted > 0 {
		all = append(all, fmt.Sprintf("This list had no room for %d later events. The histories of the runs have them.", omitted))
	}
	return all
}

// stagingNotes says what we could not see.
func (t table) stagingNotes() []string {
	if t.r.Staging == nil {
		return nil
	}
	all := append(t.allWorkers(), "We saw only what the clients told their workers, and none of your servers or their faults. So an overlap accuses no client.")
	if locksOf(t.r, func(row *tally.Row) bool { return row.TwoHolders > 0 }) == nil {
		all = append(all, "A failover gives two holders only if the work outlasts it, so use your own --ttl and --work.")
	}
	if t.r.Staging.NameMoved != nil {
		all = append(all, "The workers connect through chaos, so they did not see the name move. A client that polls DNS, such as Redisson, may come back sooner without chaos.")
	}
	if locksOf(t.r, func(row *tally.Row) bool { return row.Stranded != nil }) != nil {
		all = append(all, fmt.Sprintf("To find a setting that brings the workers back, run %s hammer without --redis, and add :nodes=managed to the lock.", program.Name()))
	}
	if locks := locksOf(t.r, func(row *tally.Row) bool { return row.OurClient }); locks != nil {
		all = append(all, fmt.Sprintf("The client of %s is go-redis, which reconnects on READONLY. Most other clients do not, so try yours, as with --locks redis-py@8.2.1.", plural.List(locks, "and")))
	}
	return all
}
