package verdict

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
)

// The results of a stop.
const (
	NoDamage   = "no damage"
	Damage     = "damage"
	NotReached = "not reached"
	Unclear    = "unclear"
)

// Stop is the result of one attempt.
type Stop struct {
	Fault       Experiment   `json:"fault"`
	At          string       `json:"at"`
	Crossed     bool         `json:"crossed,omitempty"` // as in Step
	Result      string       `json:"result"`            // "no damage", "damage", "not reached" or "unclear"
	Note        string       `json:"note,omitempty"`
	Differences []Difference `json:"differences,omitempty"`
	Outputs     []string     `json:"outputs,omitempty"` // the last lines of both copies

	// Reran is set if an interrupted job ran again. Runs is the number of undisturbed runs with which its data was compared.
	Reran bool `json:"reran,omitempty"`
	Runs  int  `json:"runs,omitempty"`

	// Damage may have a Cause, which is about the statement, command or request Write. Error is the job's own message.
	Cause Cause  `json:"cause,omitempty"`
	Write string `json:"write,omitempty"`
	Error string `json:"error,omitempty"`
}

// Difference is a value that no serial order gives.
type Difference struct {
	What       string `json:"what"`
	Serial     string `json:"serial"`
	Overlapped string `json:"overlapped"` // the value after the fault of any experiment

	Column string `json:"column,omitempty"` // as in Result.Varying; empty if the difference is not in one column
}

// Result is the answer for a case. There is no damage only if Damaged is false, and Open is empty.
type Result struct {
	Damaged bool
	Stops   []Stop
	Varying []string // the columns whose values differ between serial runs
	Notes   []string
	Trusted []string // the repeated requests that count once, because the vendor promises that
	Reads   []string // the requests that were not compared, because their method counts as a read
	Open    []string // reasons why the absence of damage proves nothing
	// Inconclusive has the experiments that prove nothing, also if another one has shown damage.
	Inconclusive []Experiment
	// Redelivered has the columns that a rerun has changed a second time, as the second of two serial copies does.
	Redelivered []string
}

// Need is the round that an attempt needs next.
type Need int

const (
	Nothing Need = iota
	Control      // a serial round may show that a difference is harmless
	Repeat       // damage must show twice
)

type judge struct {
	*Case
	Result
	ignored func(name string) bool
	skip    func(state.Place) bool // ignored, for a place
	serial  *Round
	// two and one have the data after two serial copies, and after the first.
	two, one *state.Baseline
	compared map[*Round][]state.Difference // see unlikeTwo
	usual    map[string]bool               // the endings of copies that have done their work
}

func newJudge(c *Case, ignored func(name string) bool) *judge {
	c = c.prepared()
	j := &judge{Case: c, ignored: ignored, serial: c.Serial[0], usual: map[string]bool{}, compared: map[*Round][]state.Difference{}}
	var ends, halves []state.End
	for _, r := range c.Serial {
		ends, halves = append(ends, r.End), append(halves, r.Between)
		j.usual[r.Copies[0].Ending], j.usual[r.Copies[1].Ending] = true, true
	}
	j.skip = func(p state.Place) bool {
		return len(c.Ignore) > 0 && slices.ContainsFunc([]string{p.String(), p.Table + " " + p.Column, p.Table + "." + p.Column}, ignored)
	}
	j.two, j.one = state.NewBaseline(j.serial.Start, ends, j.skip), state.NewBaseline(j.serial.Start, halves, j.skip)
	for _, a := range c.Attempts { // a copy may report its lost lock although its work is done
		if r := a.Rounds[0]; a.At.Is(Lock, Release) && r.Stopped && len(j.unlikeTwo(r)) == 0 {
			j.usual[r.Copies[0].Ending] = true
		}
	}
	return j
}

// unlikeTwo returns the differences between a round and two serial copies. It compares the data of each
// round only once. The caller may change the list.
func (j *judge) unlikeTwo(r *Round) []state.Difference {
	if _, known := j.compared[r]; !known {
		j.compared[r] = j.two.Compare(r.End)
	}
	return slices.Clone(j.compared[r])
}

// Next returns the result of one attempt of a case so far, and the round that it needs next. ignored
// reports whether a name fits Case.Ignore.
func Next(c *Case, a *Attempt, ignored func(name string) bool) (Stop, Need) {
	return newJudge(c, ignored).attempt(a.prepared())
}

// Judge returns the answer for a case. ignored is as for Next.
func Judge(c *Case, ignored func(name string) bool) Result {
	j := newJudge(c, ignored)
	j.Varying = j.two.Varying()
	var open []string
	for _, fault := range Experiments {
		j.Open = nil
		if j.experiment(fault); len(j.Open) > 0 {
			open, j.Inconclusive = lists.AppendNew(open, j.Open...), append(j.Inconclusive, fault)
		}
	}
	j.Open = nil
	if j.reach(); len(j.Open) > 0 {
		j.Inconclusive = Experiments
	}
	j.Open = lists.AppendNew(open, j.Open...)
	if j.Damaged {
		j.Open = nil
	}
	return j.Result
}

// experiment judges the attempts of one experiment. Its damage outweighs its doubts.
func (j *judge) experiment(fault Experiment) {
	attempts, planned := j.Attempts, j.Planned
	if fault != Overlap {
		attempts, planned = lists.Where(j.Interruptions, func(a *Attempt) bool { return a.Fault == fault }), len(j.serial.Effects)
	}
	damaged := false
	for _, a := range attempts {
		s, _ := j.attempt(a)
		j.Stops, damaged = append(j.Stops, s), damaged || s.Result == Damage
		j.Varying = slices.DeleteFunc(j.Varying, func(name string) bool {
			return s.Result == Damage && slices.ContainsFunc(s.Differences, func(d Difference) bool { return d.Column == name })
		})
	}
	switch tried := lists.Count(attempts, func(a *Attempt) bool { return !a.At.Crossed }); {
	case damaged:
		j.Damaged, j.Open = true, nil
	case tried > 0 && planned > tried && (fault == Overlap || !attempts[tried-1].Rounds[0].TimedOut()):
		j.doubt("chaos tested only %d of the %d steps of the experiment %s. Add --stops %[2]d.", tried, planned, fault)
	}
}

// attempt judges one stop. A crossed order that did not happen never counts as free of damage.
func (j *judge) attempt(a *Attempt) (Stop, Need) {
	if a.Fault != "" {
		return j.interruption(a)
	}
	s, need := j.rounds(a)
	switch reason := a.Rounds[0].notCrossed(); {
	case !a.At.Crossed || reason == "":
	case s.Result == NoDamage:
		s.Result, s.Note = NotReached, reason
	case s.Result == Damage: // the second copy wrote first, as at the other stops
		s.At, s.Crossed = Step{Text: a.At.Text}.String(), false
	}
	return s, need
}

const differentRuns = "The command behaves differently in each run. If it keeps data elsewhere, add --reset."

// rounds judges the rounds of an attempt, whichever order they had.
func (j *judge) rounds(a *Attempt) (Stop, Need) {
	s, r := Stop{Fault: Overlap, At: a.At.String(), Crossed: a.At.Crossed, Result: NoDamage}, a.Rounds[0]
	switch {
	case !r.Stopped:
		s.Result = NotReached
		if a.At.Is(Effect, FileLock) {
			j.doubt(differentRuns)
		}
		return s, Nothing
	case r.TimedOut():
		s.Result = Unclear
		j.doubt("A copy did not end in time. Raise --timeout.")
		return s, Nothing
	}
	j.waited(&s, r, a.At)
	j.weighRequests(r, j.serial.repeats)
	for _, gap := range r.Gaps {
		j.doubt("%s", gap)
	}
	found, note := j.outcome(r)
	s.Note = cmp.Or(note, s.Note)
	if !r.Crossed && r.Second != Stuck && !certain(found) && j.keptOut(r) {
		s.Result, s.Note = Unclear, "another lock may have kept the second copy out"
		j.doubt(otherLock)
		j.doubtAll(slices.DeleteFunc(found, func(f finding) bool { return !f.prefix }))
		return s, Nothing
	}
	if len(found) == 0 {
		return s, Nothing
	}
	s.Result = Unclear
	if !certain(found) {
		j.doubtAll(found)
		return s, Control
	}
	shown := j.differences(r)
	repeats := func(again *Round) bool {
		return slices.ContainsFunc(j.differences(again), func(d Difference) bool {
			return slices.ContainsFunc(shown, func(first Difference) bool { return first.What == d.What })
		})
	}
	if !slices.ContainsFunc(a.Rounds[1:], repeats) {
		j.doubt("A difference %s did not repeat. Add %s if it is harmless.", short(s.At), flag(columns(shown)...))
		return s, Repeat
	}
	s.Result, s.Differences, s.Outputs = Damage, shown, []string{r.Copies[0].Tail, r.Copies[1].Tail}
	s.Error = j.errorOf(r, Overlap)
	s.Cause, s.Write = j.causeOfOverlap(r)
	return s, Nothing
}

// columns returns the names that leave some differences out.
func columns(differences []Difference) (names []string) {
	for _, d := range differences {
		AddOnce(&names, cmp.Or(d.Column, answers))
	}
	return names
}

func (j *judge) doubtAll(found []finding) {
	for _, f := range found {
		if f.column != "" {
			f.doubt += " Add " + flag(f.column) + " if that is harmless, or if your --check fails on damage there."
		}
		j.doubt("%s", f.doubt)
	}
}

// waited says why the second copy did not end while the first was stopped.
func (j *judge) waited(s *Stop, r *Round, at Step) {
	// Two requests may use one connection to Redis. The stops before their effects then decide.
	sharesRedis := j.Servers == 1 && at.Is(Lock, Release) && slices.ContainsFunc(j.serial.Steps, func(s Step) bool { return s.Is(Effect) })
	switch {
	case r.Second == Finished:
	case r.Second != Stuck || sharesRedis:
		s.Note = "the second copy had to wait"
	case j.Servers == 1:
		s.Result, s.Note = Unclear, "the second copy did not go on"
		j.doubt("The server did not handle both requests at once. Write {port} for its port, in --serve and in the command: each copy then gets its own server.")
	default:
		s.Result, s.Note = Unclear, "the second copy did not go on"
		j.doubt("The second copy waited for something that chaos does not see. If that is a service, add --through.")
	}
}

// reach names all that keeps the rounds from covering the command.
func (j *judge) reach() {
	checked := j.serial.Check != nil
	uncovered := j.doubt
	if checked {
		uncovered = j.note
	} else if len(j.Opaque) > 0 {
		j.doubt("chaos cannot read the data of %s. Add --check with a command that prints or checks it.", strings.Join(j.Opaque, ", "))
	}
	for _, gap := range j.Gaps {
		j.doubt("%s", gap)
	}
	for _, addr := range j.Addresses {
		if strings.HasPrefix(addr, "/") {
			uncovered("The command connects to the socket %s directly, so chaos cannot observe that traffic. %s", short(addr), socketAdvice(addr))
		} else {
			uncovered("The command connects to %s directly, so chaos cannot observe that traffic. Add --through NAME=%[1]s, or %s.", addr, flag(addr))
		}
	}
	if len(j.Files) > 0 && !checked {
		j.doubt("The command may change the file %s under its lock. Add --check and --reset for it. For a log, add %s.", short(j.Files[0]), flag(j.Files...))
	}
	if !j.CallsSeen && !j.ignored(Calls) {
		uncovered("chaos cannot see the files and connections of the command, as in a container or under sudo. Add --check for them, or %s.", flag(Calls))
	}
	j.evidence(checked)
}

// databaseSocket matches the usual file names of the sockets of databases.
var databaseSocket = regexp.MustCompile(`^(\.s\.PGSQL\.\d+|(redis|valkey|mysql|mariadb).*\.sock)$`)

// socketAdvice advises TCP only for a database. Any other socket may belong to a container engine, and
// its TCP port would give root access to each client.
func socketAdvice(socket string) string {
	if databaseSocket.MatchString(path.Base(socket)) {
		return "Make the command use TCP, or add " + flag(socket) + "."
	}
	return "Add --check for its effects, or " + flag(socket) + "."
}

// evidence names all that keeps the compared data from showing damage. checked is set with --check.
func (j *judge) evidence(checked bool) {
	for _, p := range j.two.Opaque(j.serial.Start, j.serial.End.State) {
		if p.Table == CheckTable {
			j.doubt("The output of --check differs between serial runs. Add --reset for its data, or %s.", flag(state.Difference{Place: p}.ColumnName()))
		}
	}
	switch {
	case !checked && !j.changesData() && len(j.Varying) > 0:
		j.doubt("Each value that the command changes also differs between serial runs. Add a --check that fails on damage. If the starting state varies, add --reset.")
	case !checked && !j.changesData():
		j.doubt("The command changed no data that chaos sees. Give it work with --setup, or add --through or --check.")
	case !slices.ContainsFunc(j.Stops, func(s Stop) bool { return s.Result != NotReached }):
		j.doubt("The command has no step at which chaos can stop it. Name its lock with --lock, or its service with --through.")
	}
}

// changesData reports whether serial copies change anything that is compared.
func (j *judge) changesData() bool {
	return len(j.two.Changes(j.serial.Start, j.serial.End.State))+len(j.two.Compare(j.serial.Between))+len(j.toldBoth(j.serial)) > 0
}

func (j *judge) note(format string, args ...any)  { AddOnce(&j.Notes, fmt.Sprintf(format, args...)) }
func (j *judge) doubt(format string, args ...any) { AddOnce(&j.Open, fmt.Sprintf(format, args...)) }

// AddOnce appends text to a list of a record, unless the list has it.
func AddOnce(list *[]string, text string) {
	if !slices.Contains(*list, text) {
		*list = append(*list, text)
	}
}

// flag returns the flags that leave out some names, ready for a shell.
func flag(names ...string) string {
	var flags []string
	for _, name := range names {
		text := strings.Map(func(r rune) rune {
			if !strconv.IsPrint(r) { // a terminal cannot show it
				return '*'
			}
			return r
		}, name)
		flags = append(flags, "--ignore '"+strings.ReplaceAll(text, "'", `'\''`)+"'")
	}
	return strings.Join(flags, " ")
}

func short(text string) string { return clean.Line(strings.Join(strings.Fields(text), " "), 160) }
