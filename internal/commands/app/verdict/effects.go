package verdict

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/lists"
)

// After an interruption, damage is a missing or repeated effect. This file finds the differences that may be something
// else, such as the log row of a retry. They make a step inconclusive, and never let it pass.

var (
	// logName matches a table, a key or a path whose rows may only record attempts.
	logName = lazy.Compile(`(?i)(?:^|[^a-z])(?:log|audit|history|event|trace|attempt|run|start|error|failure|metric|heartbeat)s?(?:[^a-z]|$)|(?-i:[a-z]Logs?\b)|(?:audit|change)log`)
	// counterName matches a column, a key or a field that may only count attempts.
	counterName = lazy.Compile(`(?i)attempt|retry|retries|error|failure|heartbeat|(?:receive|deliver[a-z]*|run|try)[_-]?count|(?:^|[^a-z])(?:tries|deliveries|runs|starts|version|revision|epoch|generation)(?:[^a-z]|$)`)
	// outboxName matches a table or a value of work that is still to be done.
	outboxName = lazy.Compile(`(?i)outbox|pending|queued|unsent`)
)

// deviations lists how a round differs from a right outcome. Damage comes first.
func (j *judge) deviations(r *Round, want rightRuns) (found []deviation) {
	if j.failsCheck(r, want.Baseline) {
		found = append(found, deviation{Difference: state.Difference{Place: state.Place{Table: CheckTable}, Want: "passes", Got: "fails: " + r.Check.Summary}})
	}
	if all := want.Compare(r.End); len(all) > 0 {
		found = append(found, j.newEffects(r, want, all).deviations()...)
	}
	for _, p := range want.Opaque(r.Start, r.End.State) {
		d := state.Difference{Place: p, Want: "varies", Got: "varies"}
		got := writes(r.Writes).to(p.Table).done()
		areCounted := state.IsRequest(p.Table) || p.Row == "" && len(got.classes()) == 1 // each write makes a row of its own
		if p.Table != CheckTable && !areCounted && len(got) != len(want.writes.to(p.Table).done()) {
			found = append(found, deviation{Difference: d, doubt: ifHarmless(d.ColumnName(), "was written another number of times, but it cannot be compared: it also differs between undisturbed runs")})
		}
	}
	return slices.Concat(lists.Where(found, deviation.isDamage), slices.DeleteFunc(found, deviation.isDamage))
}

// ifHarmless returns a doubt about a name that --ignore takes.
func ifHarmless(name, what string) string {
	return fmt.Sprintf("%s %s. Add %s if that is harmless, or if your --check fails on damage there.", short(name), what, flag(name))
}

func (all writes) classes() []string {
	return lists.Distinct(lists.Map(all, func(w Write) string { return w.Class }))
}

// effects explains the differences between one round and one right outcome.
type effects struct {
	*judge
	round *Round
	want  rightRuns
	all   []state.Difference
	// work has the changes of the right outcome, and again those that the second of two runs adds.
	work, again map[state.Place]state.Difference
	// essential has the differences that remain without the values that counterName matches.
	essential []state.Difference
}

func (j *judge) newEffects(r *Round, want rightRuns, all []state.Difference) effects {
	ends := lists.Map(j.Serial, func(s *Round) state.End { return []state.End{s.Between, s.End}[want.runs-1] })
	withoutCounters := state.NewBaseline(j.serial.Start, ends, func(p state.Place) bool { return j.skip(p) || mayCountAttempts(p) })
	return effects{
		judge: j, round: r, want: want, all: all, essential: withoutCounters.Compare(r.End),
		work: byPlace(want.Changes(j.serial.Start, want.data)), again: byPlace(want.Changes(want.data, j.serial.End.State)),
	}
}

func byPlace(list []state.Difference) map[state.Place]state.Difference {
	all := map[state.Place]state.Difference{}
	for _, d := range list {
		all[d.Place] = d
	}
	return all
}

func mayCountAttempts(p state.Place) bool {
	isKey := strings.HasPrefix(p.Table, "Redis ")
	return counterName.MatchString(p.Column) || isKey && (counterName.MatchString(p.Table) || p.Column == "" && counterName.MatchString(p.Row))
}

func (e effects) deviations() (found []deviation) {
	waiting, sequences, backlog := e.waitingWork(), e.sequences(), e.worksOffBacklog()
	for _, d := range e.all {
		v := deviation{Difference: d, isExcess: e.isExcess(d)}
		switch number := e.drawnNumber(d, sequences); {
		case number == drawn:
			e.note("%s is a fencing token: a retry has used up a number.", short(d.ColumnName()))
			continue
		case number == maybeDrawn:
			v.doubt = ifHarmless(d.ColumnName(), "differs, as it would if a retry had used up an id or a fencing token")
		case backlog:
			v.doubt = "The job works off a backlog, and did more than one run and less than two. Let --setup create only the work of one run, or add --check and --ignore."
		case e.mayHaveFailed() && !v.isExcess:
			v.doubt = "An effect is missing, but chaos cannot tell whether the request has failed. Add --fail to curl."
		case waiting != "" && !v.isExcess:
			v.doubt = waiting
		default:
			if why := e.whyHarmless(v); why != "" {
				v.doubt = ifHarmless(d.ColumnName(), why)
			}
		}
		found = append(found, v)
	}
	return found
}

// mayHaveFailed reports whether a request that seems to have succeeded would look the same after a server error.
func (e effects) mayHaveFailed() bool {
	return e.HidesStatus && !e.round.Reran && (!e.hasSteadyEnding() || strings.TrimSpace(e.round.Copies[0].Stdout) == "")
}

// isExcess reports whether a difference goes further than the work of the right outcome.
func (e effects) isExcess(d state.Difference) bool {
	if d.Count {
		return d.Surplus > 0 && e.work[d.Place].Surplus > 0 || d.Surplus < 0 && e.work[d.Place].Surplus < 0
	}
	change, isWork := e.work[d.Place]
	before, _ := strconv.ParseFloat(change.Want, 64) // a new counter begins at 0
	want, errWant := strconv.ParseFloat(d.Want, 64)
	got, errGot := strconv.ParseFloat(d.Got, 64)
	return isWork && errWant == nil && errGot == nil && (got-want)*(want-before) > 0
}

// whyHarmless says why a difference may be no missing or repeated effect, or returns "".
func (e effects) whyHarmless(d deviation) string {
	isEssential := slices.ContainsFunc(e.essential, func(o state.Difference) bool { return o.Place == d.Place || o.Table == d.Table && o.Count && d.Count })
	switch {
	case d.Table == CheckTable:
		return ""
	case d.Doubtful:
		return "differs, but it may be a time, an id, an order of entries or a key that expires"
	case !isEssential, d.isExcess && e.countsRuns(d.Difference):
		return "differs, but it may only count attempts"
	case d.Count:
		return e.whyHarmlessRows(d.Difference)
	}
	change, isWork := e.work[d.Place]
	_, notNumber := strconv.ParseFloat(d.Got, 64)
	isAsBefore, isAsTwice := isWork && d.Got == change.Want, e.again[d.Place].Got == d.Got
	if e.want.Varies(d.Place) || isAsBefore || isAsTwice || isWork && (notNumber == nil || strings.HasPrefix(d.Got, d.Want)) {
		return ""
	}
	return "has a value that no undisturbed run writes, such as the record of an error"
}

func (e effects) whyHarmlessRows(d state.Difference) string {
	isNovel := func(table string) bool {
		return e.want.HasNovelRow(table, e.round.End.State, e.serial.Start, e.serial.Between.State, e.serial.End.State)
	}
	isOtherRequest := func(o state.Difference) bool { return state.IsRequest(o.Table) && e.isUnknownTable(o.Table) }
	switch request := state.IsRequest(d.Table); {
	case request && d.Surplus > 0 && d.Surplus <= identicalRequests(e.round, d.Table):
		return "was sent again unchanged and without an idempotency key, which only the service can make harmless"
	case request && d.Surplus > 0 && slices.ContainsFunc(e.all, isOtherRequest):
		return "was sent more often, but the job also sent a request that may undo or only report an attempt"
	case logName.MatchString(d.Table):
		return "has other rows, but it may be a log"
	case d.Surplus > 0 && (e.isUnknownTable(d.Table) || !request && isNovel(d.Table)), !d.IsSize() && isNovel(d.Table):
		return "has a row that no undisturbed run writes, such as the record of an error"
	}
	return ""
}

// isUnknownTable reports whether no undisturbed run changes a table.
func (e effects) isUnknownTable(table string) bool {
	isThere := func(p state.Place) bool { return p.Table == table }
	return !slices.ContainsFunc(slices.Concat(slices.Collect(maps.Keys(e.work)), slices.Collect(maps.Keys(e.again))), isThere)
}

// identicalRequests counts the accepted requests without an idempotency key that equal an earlier one.
func identicalRequests(r *Round, table string) (n int) {
	keyless := lists.Where(r.End.Requests, func(q state.Request) bool {
		header, _ := idempotencyKey(q)
		return q.Accepted && header == "" && state.Among(table, []string{q.Method + " " + q.Path})
	})
	for i, q := range keyless {
		if slices.ContainsFunc(keyless[:i], func(earlier state.Request) bool { return isSameRequest(earlier, q) }) {
			n++
		}
	}
	return n
}

// isSameRequest compares all but the headers.
func isSameRequest(a, b state.Request) bool {
	return a.Method == b.Method && a.Path == b.Path && maps.Equal(a.Values, b.Values)
}

// countsRuns reports whether a job adds a row or 1 to a table even if it skips its work.
func (e effects) countsRuns(d state.Difference) bool {
	first, second := writes(e.serial.Writes).in(First), writes(e.serial.Writes).in(Second)
	if state.IsRequest(d.Table) || !second.lacks(first.done()) || len(second.to(d.Table).done()) == 0 {
		return false
	}
	step := byPlace(e.want.Changes(e.serial.Between.State, e.serial.End.State))[d.Place]
	once, errOnce := strconv.Atoi(step.Want)
	twice, errTwice := strconv.Atoi(step.Got)
	return step.Surplus > 0 || errOnce == nil && errTwice == nil && twice == once+1
}

// waitingWork returns a doubt if a later run may still do the missing work, and otherwise "".
func (e effects) waitingWork() string {
	for _, d := range e.all {
		switch {
		case e.mayBeLease(d):
			return "A lock that chaos cannot expire may have kept the job from its work: see " + short(d.ColumnName()) + ". " +
				"Name a lock in Redis with --lock. Set the lease of any other lock to 1 ms for this test."
		case e.mayBeOutbox(d):
			return fmt.Sprintf("%s has an entry that may be pending work, as in an outbox. Let your command also run the relay that delivers it. "+
				"Or add %s, and a --check that fails on damage.", short(d.Table), flag(lists.Distinct(lists.Map(e.all, state.Difference.ColumnName))...))
		}
	}
	return ""
}

// mayBeLease reports whether a difference may be a lock that the interrupted copy has left.
func (e effects) mayBeLease(d state.Difference) bool {
	left, right := e.round.End.State[d.Table], e.want.data[d.Table]
	isAhead := e.round.End.IsAhead(d.Got) && !e.serial.Between.IsAhead(d.Want)
	comparesDeadline := slices.ContainsFunc(e.serial.Steps, func(s Step) bool {
		return state.Among(d.Table, s.Tables) && e.comparesDeadline(Write{Class: s.Class, Tables: s.Tables})
	})
	return left != nil && right == nil && left.TTL > 0 || isAhead || comparesDeadline && !e.isExcess(d)
}

// mayBeOutbox reports whether a difference is in a new row that an undisturbed run changes or removes later.
func (e effects) mayBeOutbox(d state.Difference) bool {
	steps := writes(e.serial.Writes).in(First).to(d.Table).done()
	before, left := e.round.Start[d.Table], e.round.End.State[d.Table]
	grew := left != nil && (before == nil || len(left.Rows) > len(before.Rows))
	if !grew || state.IsRequest(d.Table) || len(steps.classes()) < 2 || e.isExcess(d) && d.IsSize() {
		return false
	}
	isDone := func(p state.Place) bool {
		return p.Table != d.Table && !slices.ContainsFunc(e.all, func(o state.Difference) bool { return o.Table == p.Table })
	}
	return outboxName.MatchString(d.Table+" "+d.Row+" "+d.Got) || slices.ContainsFunc(slices.Collect(maps.Keys(e.work)), isDone)
}

// worksOffBacklog reports whether a rerun has done only some of the rows that a second run does. A job that takes a
// fixed number of items ends so, if the interrupted copy had done some.
func (e effects) worksOffBacklog() bool {
	rows := func(from, to state.State) map[state.Place]bool {
		all := map[state.Place]bool{}
		for _, d := range e.two.Changes(from, to) {
			if !d.IsSize() {
				all[state.Place{Table: d.Table, Row: d.Row}] = true
			}
		}
		return all
	}
	one, two, got := e.serial.Between.State, e.serial.End.State, e.round.End.State
	first, second := rows(e.serial.Start, one), rows(one, two)
	hasOnly := func(changed, of, notOf map[state.Place]bool) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(changed)), func(p state.Place) bool { return of[p] && !notOf[p] })
	}
	undone := rows(two, got)
	return e.round.Reran && hasOnly(rows(one, got), second, first) && hasOnly(undone, second, first) && !hasOnly(undone, first, second)
}
