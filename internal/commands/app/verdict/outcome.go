package verdict

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/redact"
)

// finding is a way in which an outcome is not, or may not be, that of a serial order.
type finding struct {
	column string // the name for --ignore; empty if that flag cannot help
	doubt  string // why it may be harmless; empty if it is certain
	prefix bool   // a refused copy may have caused it
}

func certain(list []finding) bool {
	return slices.ContainsFunc(list, func(f finding) bool { return f.doubt == "" })
}

// reference is an outcome that is right.
type reference struct {
	*state.Baseline
	writes writes // of a serial round, up to this outcome
	// again lists the values that cannot be compared, and that the second serial copy changes, too.
	again []state.Place
}

// outcome applies the rule to an overlapped round.
func (j *judge) outcome(r *Round) (found []finding, note string) {
	if r.Check != nil && r.Check.Failed {
		return []finding{{}}, ""
	}
	two := reference{j.two, j.serial.Writes, j.two.Opaque(j.serial.Between.State, j.serial.End.State)}
	found = j.against(two, r)
	if !certain(found) && len(j.wrongAnswers(r, true)) > 0 {
		return []finding{{}}, ""
	}
	refused := j.oneRefused(r)
	skipped := certain(found) && j.secondCutShort(r) && !j.didTwice(r) && !j.lostUpdate(r)
	if len(found) == 0 || !refused && !skipped {
		return found, ""
	}
	once := j.against(reference{Baseline: j.one, writes: writes(j.serial.Writes).in(First)}, r)
	hidden := j.hiddenRefusals(r)
	own := hidden.in(Resumed)
	lost := own.where(func(w Write) bool { return !j.mayBeAcquire(r, w) })
	switch {
	case certain(once):
		return found, ""
	case len(lost) > 0:
		return found, "its write to " + lost[0].target() + " had no effect after the stop, but it ended as if it had succeeded"
	case len(own) > 0:
		once = []finding{{doubt: otherLock}}
	case len(hidden) > 0:
		once = []finding{{doubt: "chaos cannot tell which copy lost its write to " + hidden[0].target() + ". With --serve, write {port} for the port: each copy then gets its own server."}}
	case len(once) == 0 && !refused:
		return []finding{{doubt: "The second copy skipped work, but chaos saw no refusal. Make a refused copy exit with an error, or print a different last line."}}, ""
	case len(once) == 0:
		return nil, "one copy was refused, and its work is missing"
	}
	return once, "one copy was refused"
}

// against compares a round with a right outcome.
func (j *judge) against(want reference, r *Round) (found []finding) {
	differences := want.Compare(r.End)
	tokens := j.tokens(r, differences)
	for _, d := range differences {
		f, name := finding{column: d.ColumnName()}, short(d.String())
		switch {
		case tokens[d.Place] == drawn:
			j.note("%s is a fencing token: a refused write has used up a number.", name)
			continue
		case tokens[d.Place] == maybeDrawn:
			f.doubt = short(f.column) + " is higher after a refused write, as a fencing token would be."
		case isHigherVersion(d):
			f.doubt = short(f.column) + " is higher, as the version of compare-and-set would be after a further attempt."
		case d.Doubtful:
			f.doubt = fmt.Sprintf("%s is %s, but %s when the copies run one after the other.", short(f.column), redact.Message(short(d.Got)), redact.Message(short(d.Want)))
		case want.Baseline == j.one && j.recordsFailure(r, d):
			f = finding{column: d.Table, doubt: "A copy reported that it was refused, and then wrote to " + short(d.Table) + "."}
		case want.Baseline == j.one && j.partlyDone(r, d):
			f.doubt = "A copy changed some rows of " + short(f.column) + ", and was refused for others."
		case want.Baseline == j.one && j.mayBePrefix(r, d):
			f.doubt, f.prefix = "A copy seems to have been refused, but it changed "+short(f.column)+".", true
		}
		found = append(found, f)
	}
	for _, p := range want.Opaque(r.Start, r.End.State) {
		if column := (state.Difference{Place: p}).ColumnName(); p.Table != CheckTable && j.mayHide(want, r, p) {
			found = append(found, finding{column: column, doubt: "Both copies changed " + short(column) + ", but it cannot be compared: it also differs between serial runs."})
		}
	}
	return found
}

// versionName matches the column that compare-and-set raises with each write.
var versionName = lazy.Compile(`(?i)^(?:lock_?|row_?)?(?:version|revision)$`)

// isHigherVersion is false for a lower version, which shows a lost update.
func isHigherVersion(d state.Difference) bool {
	want, errWant := strconv.Atoi(d.Want)
	got, errGot := strconv.Atoi(d.Got)
	return !d.Count && versionName.MatchString(d.Column) && errWant == nil && errGot == nil && got > want
}

// mayHide reports whether a value that cannot be compared may be wrong.
func (j *judge) mayHide(want reference, r *Round, p state.Place) bool {
	if j.toldBoth(r)[p] && j.toldBoth(j.serial)[p] { // both callers got the stored value
		return false
	}
	if len(writes(r.Writes).to(p.Table).done()) != len(want.writes.to(p.Table).done()) {
		return true
	}
	mid := r.Between.State
	byBoth := mid == nil || slices.Contains(want.Opaque(r.Start, mid), p) && slices.Contains(want.Opaque(mid, r.End.State), p)
	return byBoth && (!slices.Contains(want.again, p) || r.readTooEarly(p.Table))
}

// readTooEarly reports whether the first copy may have read a table before its stop, and did not start
// again after a refusal. A table that no state has may be a view.
func (r *Round) readTooEarly(table string) bool {
	reads := func(phase Phase) bool {
		return slices.ContainsFunc(r.Steps, func(s Step) bool {
			return s.Phase == phase && s.Reads && (state.Among(table, s.Tables) || r.Start.MayShow(s.Tables, table))
		})
	}
	return reads(First) && !(reads(Resumed) && len(writes(r.Writes).to(table).in(Resumed).refused()) > 0)
}

// answers is the name of the answers of the copies for --ignore.
const answers = "answers"

// differences lists how a round differs from two serial copies, for a report.
func (j *judge) differences(r *Round) (list []Difference) {
	if r.Check != nil && r.Check.Failed {
		list = append(list, Difference{What: CheckTable, Serial: "passes", Overlapped: "fails: " + r.Check.Summary})
	}
	for _, d := range j.unlikeTwo(r) {
		list = append(list, Difference{d.String(), d.Want, d.Got, d.ColumnName()})
	}
	if !slices.ContainsFunc(j.unlikeTwo(r), func(d state.Difference) bool { return !d.Doubtful }) {
		list = append(list, j.wrongAnswers(r, false)...)
	}
	return list
}

// wrongAnswers compares what the copies told their callers, if the data is right but more work was done.
// Unless concealed is set, the first copy may also have reported its lost lock.
func (j *judge) wrongAnswers(r *Round, concealed bool) (list []Difference) {
	got, want := writes(r.Writes), writes(j.serial.Writes)
	didMore := len(got.done()) > len(want.done()) && len(got.refused()) <= len(want.refused()) || len(j.Opaque) > 0
	if !didMore || len(r.repeats) > len(j.serial.repeats) || j.ignored(answers) {
		return nil
	}
	if !r.Copies[1].Failed && !(concealed && r.Copies[0].Failed) {
		for p, both := range j.toldBoth(r) {
			if !both && !slices.ContainsFunc(j.Serial, func(s *Round) bool { return !j.toldBoth(s)[p] }) {
				list = append(list, Difference{"answers with the stored " + p.String(), "2", "1", state.Difference{Place: p}.ColumnName()})
			}
		}
		slices.SortFunc(list, func(a, b Difference) int { return strings.Compare(a.What, b.What) })
	}
	winner, loser := j.serial.Copies[0], j.serial.Copies[1]
	switch {
	case len(list) > 0, concealed && r.Copies[0].Ending != winner.Ending, r.Copies[1].Ending != winner.Ending:
	case loser.Ending != winner.Ending && (j.Servers > 0 || loser.Failed):
		return []Difference{{What: fmt.Sprintf("%s like %q", answers, winner.Summary), Serial: "1", Overlapped: "2"}}
	case len(j.Opaque) == 0:
		j.note("Both copies did work that only one does when they run one after the other. The compared data is the same, but any other effect happened twice.")
	}
	return list
}

// toldBoth has each stored random value that a copy has printed. It is true if both have printed it.
func (j *judge) toldBoth(r *Round) map[state.Place]bool {
	told := map[state.Place]bool{}
	for p, code := range j.two.Codes(r.End.State) {
		first, second := strings.Contains(r.Copies[0].Stdout, code), strings.Contains(r.Copies[1].Stdout, code)
		if first || second {
			told[p] = first && second
		}
	}
	return told
}
