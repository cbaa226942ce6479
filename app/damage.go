package app

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/app/internal/state"
	"lockchaos/internal/rediscmd"
)

// checkTable is the name of the output of Twice.Check in a state.
const checkTable = "check"

// effects sums up the writes of both copies.
type effects struct {
	accepted       map[string]int // by the class of the step
	total, refused int
	holds, busy    int  // grants of locks, and refused tries
	unsure         bool // an accepted write may have changed nothing
}

func (t *Trial) effects() effects {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := effects{accepted: map[string]int{}, holds: len(t.Holds)}
	for _, w := range t.Writes {
		switch _, acquires := t.acquires[w.script]; {
		case w.opaque || w.Unknown || acquires:
		case w.Accepted.IsZero():
			e.refused++
		default:
			e.accepted[w.step().class]++
			e.total++
			e.unsure = e.unsure || w.mayHideRefusal()
		}
	}
	for _, l := range t.locks {
		e.busy += len(l.refused)
	}
	return e
}

var successStatus = regexp.MustCompile(`\b20\d$`)

// ending is the answer of a copy to its caller, without numbers and ids: its exit code, and the last
// line of its output.
func (r *Result) ending() string {
	return r.exit + " " + withoutRandomWords(successStatus.ReplaceAllString(r.lastLine(), "success"))
}

func (r *Result) lastLine() string {
	text := strings.TrimSpace(r.stdout)
	if json.Valid([]byte(text)) {
		return shorten(text)
	}
	return text[strings.LastIndexByte(text, '\n')+1:]
}

// baseline compares the serial runs, at the point that of chooses.
func (c *contest) baseline(of func(*round) state.State) *state.Baseline {
	var states []state.State
	for _, r := range c.serials {
		states = append(states, of(r))
	}
	names := c.lab.servers.Names
	return state.NewBaseline(c.serials[0].start, states, func(p state.Place) bool {
		return len(names.Ignore) > 0 && slices.ContainsFunc([]string{p.String(), p.Table + " " + p.Column, p.Table + "." + p.Column}, names.ignored)
	})
}

func afterBoth(r *round) state.State  { return r.end }
func afterFirst(r *round) state.State { return r.half }

// judge compares an overlapped run with the serial runs.
func (c *contest) judge(r *round, at step) Stop {
	s, serial := Stop{At: at.String(), Result: same}, c.serials[0]
	switch {
	case r.stoppedAt == nil:
		if s.Result = notReached; at.kind == effectStep || strings.HasPrefix(at.text, fileLock) {
			c.report.doubt("The command takes other steps in each run. If it keeps data elsewhere, add --reset.")
		}
		return s
	case r.results[0].stopped+r.results[1].stopped > 0:
		s.Result = unclear
		c.report.doubt("A copy did not end within %v. Raise --timeout.", c.Stop.Round(time.Second))
		return s
	case r.second == blocked, r.second == retrying:
		s.Note = "the second copy had to wait"
	case r.second == stuck && at.kind == lockStep && len(r.servers) == 1 && slices.ContainsFunc(serial.steps, func(s step) bool { return s.kind == effectStep }):
		s.Note = "the second request had to wait" // both use one connection to Redis; the other stops decide
	case r.second == stuck:
		s.Result, s.Note = unclear, "the second copy did not go on"
		if c.serverCount() == 1 {
			c.report.doubt("The server did not handle both requests at once. Write %s for its port, in --serve and in the command: each copy then gets its own server.", portMark)
		} else {
			c.report.doubt("The second copy waited for something that chaos does not see. If that is a service, add --through.")
		}
	}
	c.doubtKeys(r)
	got, want := r.trial.effects(), serial.trial.effects()
	differences := c.baseline(afterBoth).Compare(serial.end, r.end)
	onlyInCheck := len(differences) > 0 && !slices.ContainsFunc(differences, func(d state.Difference) bool { return d.Table != checkTable })
	gaveUp := c.gaveUp(r, at, got, want, len(c.opaque) > 0 || onlyInCheck || got.unsure)
	if gaveUp || got.refused > want.refused {
		differences = slices.DeleteFunc(differences, c.isToken)
	}
	if gaveUp && len(differences) > 0 {
		if once := slices.DeleteFunc(c.baseline(afterFirst).Compare(serial.half, r.end), c.isToken); len(once) == 0 || itemWise(differences, once) {
			if s.Note = "its late write was refused, but it ended as if it had succeeded"; !c.hidesRefusal(r) || len(once) == 0 && c.lostClaim(r, differences, got, want) {
				differences, s.Note = nil, "one copy was refused, and its work is missing"
			}
		} else if table := c.failureLog(r, differences, once); table != "" {
			differences, s.Result, s.Note = nil, unclear, "one copy was refused, and then wrote to "+table
			c.report.doubt("A copy reported that it was refused, and then wrote to %s. If that only records the failure, add --ignore '%[1]s'. Otherwise it is damage.", table)
		}
	}
	for _, d := range differences {
		s.Differences = append(s.Differences, Difference{d.String(), d.Want, d.Got, d.ColumnName()})
	}
	if r.check != nil && r.check.Failed {
		s.Differences = slices.Insert(s.Differences, 0, Difference{What: checkTable, Serial: "passes", Overlapped: "fails: " + shorten(r.check.Failure())})
	}
	if len(s.Differences) == 0 && r.repeats <= serial.repeats && got.refused <= want.refused && (got.total > want.total || len(c.opaque) > 0) {
		if s.Differences = c.lostCodes(r); len(s.Differences) == 0 {
			s.Differences = c.doubleSuccess(r)
		}
	}
	if len(s.Differences) > 0 {
		s.Result, s.Outputs = damaged, []string{lastLines(r.results[0].Output), lastLines(r.results[1].Output)}
	}
	return s
}

// gaveUp reports whether one copy was seen not to do its work. Then the outcome of a single copy is
// right, too. In a lost update, all writes of both copies are accepted. blind means that no proxy may
// have seen the missing work.
func (c *contest) gaveUp(r *round, at step, got, want effects, blind bool) bool {
	unusual := func(i int) bool {
		steady := c.serials[0].results[i].ending() == c.serials[1].results[i].ending()
		return !c.usual[r.results[i].ending()] && (steady || r.results[i].Failed)
	}
	complains := unusual(0) && r.trial.known.conceal || unusual(1)
	switch {
	case got.busy > want.busy && got.holds < want.holds:
		return true
	case want.total == 0 || blind && got.total >= want.total: // no proxy sees a refusal
		return complains
	}
	return got.total < want.total && (complains || got.refused > want.refused || got.accepted[at.class] < want.accepted[at.class] || 2*got.total <= want.total)
}

// hidesRefusal reports whether the first copy lost a write, and gave its caller no sign of that.
func (c *contest) hidesRefusal(r *round) bool {
	report := func(of *Result) string {
		if c.Serve != "" { // curl prints its progress to the standard error
			return of.ending() + withoutRandomWords(of.stdout)
		}
		return of.exit + withoutRandomWords(of.Output)
	}
	refused, _ := r.refusal()
	return refused != nil && (!r.trial.known.conceal || report(r.results[0]) == report(c.serials[0].results[0]))
}

// refusal returns the first write that was refused after the stop, and the writes that followed it.
func (r *round) refusal() (refused *Write, later []*Write) {
	t := r.trial
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.IndexFunc(t.Writes, func(w *Write) bool { return w.Sent.After(r.resumed) && !w.Unknown && w.Accepted.IsZero() })
	if i < 0 {
		return nil, nil
	}
	return t.Writes[i], slices.Clone(t.Writes[i+1:])
}

func (w *Write) touches(table string) bool { return slices.Contains(w.step().data, dataName(table)) }

// lostClaim reports whether a job lost the race for an item, and skipped its work. Two jobs in a row
// would process two items. Here the loser left its item unchanged, so a later job can still process it.
// This does not excuse a request, because its caller was told of a success.
func (c *contest) lostClaim(r *round, missing []state.Difference, got, want effects) bool {
	serial := c.serials[0]
	refused, _ := r.refusal()
	if c.Serve != "" || refused == nil || got.total+got.refused >= want.total+want.refused {
		return false
	}
	items := slices.DeleteFunc(slices.Clone(missing), func(d state.Difference) bool { return !refused.touches(d.Table) })
	first := c.baseline(afterFirst).Changes(serial.start, serial.half)
	return len(items) > 0 && !slices.ContainsFunc(items, func(d state.Difference) bool {
		return d.Count || slices.ContainsFunc(first, func(o state.Difference) bool { return o.Table == d.Table && o.Row == d.Row })
	})
}

// failureLog returns the table in which a refused copy may have recorded its failure. That table alone
// differs from the outcome of one copy, and its rows are not those of two successful copies either.
func (c *contest) failureLog(r *round, twice, once []state.Difference) string {
	table := once[0].Table
	elsewhere := func(d state.Difference) bool { return d.Table != table }
	refused, later := r.refusal()
	if refused == nil || refused.touches(table) || c.hidesRefusal(r) || slices.ContainsFunc(once, elsewhere) ||
		!slices.ContainsFunc(twice, func(d state.Difference) bool { return d.Table == table }) ||
		!slices.ContainsFunc(later, func(w *Write) bool { return w.touches(table) }) {
		return ""
	}
	return strings.TrimPrefix(table, redisData)
}

var tokenName = regexp.MustCompile(`(?i)fenc|token(\b|_)|epoch|version|generation|revision|(\b|_)(lock|seq|term)(\b|_)`)

// isToken reports whether a difference is a fencing token that a refused copy has used up.
func (c *contest) isToken(d state.Difference) bool {
	want, errWant := strconv.Atoi(d.Want)
	got, errGot := strconv.Atoi(d.Got)
	if errWant != nil || errGot != nil || d.Count || got <= want || got > want+2 || !tokenName.MatchString(d.String()) {
		return false
	}
	c.report.note("%s is taken for a fencing token: it may be higher after a refused write.", shorten(d.String()))
	return true
}

// itemWise reports whether a copy was refused for some rows of a column, and did its work for the others.
// twice and once are the differences from the outcome of two copies and of one copy.
func itemWise(twice, once []state.Difference) bool {
	covers := func(these, those []state.Difference) bool {
		return !slices.ContainsFunc(these, func(d state.Difference) bool {
			return d.Count || slices.ContainsFunc(those, func(o state.Difference) bool { return o.Table == d.Table && o.Row == d.Row }) ||
				!slices.ContainsFunc(those, func(o state.Difference) bool { return o.Table == d.Table && o.Column == d.Column })
		})
	}
	return covers(twice, once) && covers(once, twice)
}

// lostCodes finds a random value that both copies tell their callers in a serial order. If only one
// answer has the stored value, the other caller got a value that was overwritten.
func (c *contest) lostCodes(r *round) (list []Difference) {
	if r.results[0].Failed && r.trial.known.conceal || r.results[1].Failed || c.lab.servers.Names.ignored("answers") {
		return nil
	}
	b := c.baseline(afterBoth)
	told := func(of *round, answers int) map[state.Place]string {
		codes := b.Codes(of.end)
		maps.DeleteFunc(codes, func(_ state.Place, code string) bool {
			return answers != len(slices.DeleteFunc(slices.Clone(of.results[:]), func(r *Result) bool { return !strings.Contains(r.stdout, code) }))
		})
		return codes
	}
	lost := told(r, 1)
	for _, serial := range c.serials {
		shared := told(serial, 2)
		maps.DeleteFunc(lost, func(p state.Place, _ string) bool { return shared[p] == "" })
	}
	for p := range lost {
		list = append(list, Difference{"answers with the stored " + p.String(), "2", "1", state.Difference{Place: p}.ColumnName()})
	}
	slices.SortFunc(list, func(a, b Difference) int { return strings.Compare(a.What, b.What) })
	return list
}

// doubleSuccess finds two copies that both did the work that only the first does in a serial order.
// The data can be the same, as when one voucher is redeemed twice.
func (c *contest) doubleSuccess(r *round) []Difference {
	const name = "answers"
	first, second := c.serials[0].results[0], c.serials[0].results[1]
	switch won := first.ending(); {
	case r.results[0].ending() != won && r.trial.known.conceal, r.results[1].ending() != won, c.lab.servers.Names.ignored(name):
	case second.ending() != won && (c.Serve != "" || second.Failed):
		return []Difference{{What: fmt.Sprintf("%s like %q", name, shorten(cmp.Or(first.lastLine(), first.exit))), Serial: "1", Overlapped: "2"}}
	case len(c.opaque) == 0:
		c.report.note("Both copies did work that only one does in a serial order. The compared data is the same, but any other effect happened twice.")
	}
	return nil
}

// doubtKeys reports keys that kept the second copy out, but whose lease was not ended.
func (c *contest) doubtKeys(r *round) {
	t := r.trial
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, reason := range t.Unseen {
		c.report.doubt("Not all writes were seen. %s.", reason)
	}
	for _, d := range c.known.doubts {
		refused := slices.ContainsFunc(t.Writes, func(w *Write) bool {
			return w.key != "" && w.Accepted.IsZero() && c.known.pattern(w.key) == strings.Split(d.Pattern, "#")[0]
		})
		if d.mayExclude && (len(c.known.Locks) == 0 || r.second == retrying && refused) {
			c.report.doubt("%s, and otherwise --ignore.", d)
		}
	}
	// A key that lasts only as long as the work may have kept the second copy out.
	idle := !slices.ContainsFunc(t.Writes, func(w *Write) bool {
		return !w.Accepted.IsZero() && w.Came.Before(r.resumed) && w.Came.After(r.resumed.Add(-r.paused))
	}) && r.second != blocked
	for _, w := range t.Writes {
		set := w.key != "" && !w.Accepted.IsZero() && rediscmd.Named(strings.Fields(w.Text)[0]).Action != rediscmd.Delete
		if name := redisData + w.key; set && (idle && w.Came.Before(r.resumed) || len(c.known.Locks)+len(c.known.doubts) == 0) &&
			r.start[name] == nil && r.end[name] == nil && t.locks[w.key] == nil && !c.lockParts[w.key] && !t.names.ignored(w.key) {
			c.report.doubt("%s, and otherwise --ignore.", Doubt{Pattern: keyPattern(w.key), Reason: "it exists only while the command works"})
		}
	}
}

// conclude states the reach of the answer, and what keeps the runs from giving one.
func (c *contest) conclude() {
	rep, serial, b := c.report, c.serials[0], c.baseline(afterBoth)
	rep.Locks, rep.Advisory, rep.Doubts, rep.Varying = c.known.List(), c.known.advisory, c.known.doubts, b.Varying()
	rep.Observed = slices.DeleteFunc(c.lab.observed(), func(name string) bool { return slices.Contains(c.opaque, name) || c.lab.servers.Names.ignored(name) })
	uncovered := rep.doubt
	if c.Check != "" {
		rep.Observed, uncovered = append(rep.Observed, "your check"), rep.note
	} else if len(c.opaque) > 0 {
		rep.doubt("chaos cannot read the data of %s. Add --check with a command that prints or checks it.", strings.Join(c.opaque, ", "))
	}
	for _, addr := range c.bypassed.addresses {
		uncovered("The command reaches %s without chaos. Add --through NAME=%[1]s, or --ignore %[1]s.", addr)
	}
	if files := c.bypassed.data(); c.Check == "" && len(files) > 0 {
		rep.doubt("The command may change the file %s under its lock. Add --check and --reset for it, or --ignore '%[1]s'.", shorten(files[0]))
	} else if c.Check == "" && len(c.bypassed.files) > 0 {
		rep.note("The file %s was not compared. If it is more than a log, add --check.", shorten(c.bypassed.files[0]))
	}
	for _, p := range b.Hidden(serial.half, serial.end) {
		if slices.ContainsFunc(serial.steps, func(s step) bool { return s.kind == readStep && slices.Contains(s.data, dataName(p.Table)) }) {
			name := shorten(state.Place{Table: p.Table, Column: p.Column}.String())
			uncovered("Each copy reads and changes %s, but serial runs differ there. Add a --check that fails on damage, or --ignore '%[1]s'.", name)
		}
	}
	for _, kind := range c.known.Locks {
		if kind.unknown != "" {
			rep.doubt("%s", kind.unknownCommand())
		}
	}
	hidden := slices.ContainsFunc(rep.Varying, func(name string) bool { return strings.HasPrefix(name, checkTable+" ") })
	compared := c.Check != "" && !hidden || len(b.Shifted(serial.half)) > 0 || slices.ContainsFunc(b.Changes(serial.start, serial.end), func(d state.Difference) bool {
		_, err := strconv.ParseFloat(d.Got, 64)
		return d.Table != checkTable || !d.Count && err == nil
	})
	switch {
	case c.messages == 0:
		rep.doubt("The command sent nothing through chaos. Give it the addresses with --env, --listen or --through.")
	case hidden && c.Reset == "":
		rep.doubt("The output of --check differs between serial runs. Add --reset for its data, or print only steady values.")
	case !compared && len(rep.Varying) > 0:
		rep.doubt("Each value that the command changes also differs between serial runs. Fix the starting state with --reset, or add a --check that fails on damage.")
	case !compared:
		rep.doubt("The command changed no data that chaos sees. Give it work with --setup, or add --through or --check.")
	case !slices.ContainsFunc(rep.Stops, func(s Stop) bool { return s.Result != notReached }):
		rep.doubt("The command has no step at which chaos can stop it. Name its lock with --lock, or its service with --through.")
	}
	rep.decide()
}
