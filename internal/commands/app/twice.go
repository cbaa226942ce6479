package app

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/report/document"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/text/redact"
)

// Twice tests one job or one request without a test. Two copies of the command run one after the
// other, and then each experiment disturbs the command. An outcome that no undisturbed runs give is damage.
type Twice struct {
	Command
	Start
	Serve string // a line for the shell that starts the server to which the command sends its request
	Check string // a line for the shell that fails if the data is wrong; its output is compared, too
	Stops int    // the maximum number of steps of each experiment; 0 means DefaultStops

	Faults []verdict.Experiment // nil means verdict.DefaultExperiments
	// Begin is the Stop.At of a step that comes first. It may be redacted.
	Begin string
	// HidesValues keeps the values of the application's data out of the output.
	HidesValues bool
}

// DefaultStops is the usual value of Twice.Stops.
const DefaultStops = 40

func (t Twice) serverCount() int {
	switch {
	case t.Serve == "":
		return 0
	case strings.Contains(t.Serve, portMark):
		return 2
	}
	return 1
}

// contest is the state of one call of Lab.Twice. It plays the rounds, and package verdict judges them.
type contest struct {
	Twice
	names   Names
	record  *verdict.Case
	lanes   []*snapshot // the first has the lab of the caller
	closers []func()    // of the other labs
	judging sync.Mutex  // held while a lane asks package verdict
	// controlsRetries is set after the control round that all interruptions share.
	controlsRetries bool

	// The survey finds these.
	known     *Knowledge
	concealed *Knowledge      // like known, but the release of a lost lock reports success
	lockParts map[string]bool // keys that an acquire changes beside its lock
	patience  time.Duration   // how long a copy may be silent
	slowest   time.Duration   // the longest wait for a reply
	messages  int64           // of both copies
}

// Twice makes all runs, and prints each result at once.
func (lab *Lab) Twice(ctx context.Context, t Twice, out io.Writer) (*Comparison, error) {
	if own := lab.ownServers(); len(own) > 0 && t.Reset == "" {
		return nil, needsReset(own)
	}
	t.keepStdout = true
	if t.Faults == nil {
		t.Faults = verdict.DefaultExperiments
	}
	// Each round starts its processes anew. Without its second compiler, a JVM starts in half the time.
	// Without its file of statistics, it shares nothing with other lanes.
	t.Env = append([]string{"JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:-UsePerfData " + os.Getenv("JAVA_TOOL_OPTIONS")}, t.Env...)
	names := lab.servers.Names
	c := &contest{Twice: t, names: names, lockParts: map[string]bool{}, record: &verdict.Case{Ignore: names.Ignore, Servers: t.serverCount(), HidesStatus: t.hidesStatus()}}
	start, err := lab.prepare(ctx, t.Command, t.Start)
	if err != nil {
		return nil, err
	}
	c.lanes = []*snapshot{start}
	defer func() {
		for _, end := range c.closers {
			end()
		}
	}()
	if err := c.survey(ctx, start); err != nil {
		return nil, err
	}
	show(out, t.Columns, c.known.list("one after the other"))
	if err := c.observeSerial(ctx); err != nil {
		return nil, err
	}
	for _, fault := range verdict.Experiments {
		if !slices.Contains(t.Faults, fault) {
			continue
		}
		if err := c.playStops(ctx, fault, out); err != nil {
			return nil, err
		}
	}
	report := compare(c.record)
	report.choose(t.Faults)
	report.Command, report.Locks = t.Args, c.known.List()
	report.Advisory, report.Doubts = c.known.advisory, c.known.doubts
	report.Observed = slices.DeleteFunc(lab.observed(), func(name string) bool { return slices.Contains(c.record.Opaque, name) || names.ignored(name) })
	if t.Check != "" {
		report.Observed = append(report.Observed, "your check")
	}
	if remarks := report.remarks(); len(remarks.Items) > 0 {
		show(out, t.Columns, remarks)
	}
	return report, nil
}

func (lab *Lab) ownServers() (list []string) {
	for _, f := range lab.redis {
		if !f.private {
			list = append(list, "Redis at "+f.options.Addr)
		}
	}
	if db := lab.database; db != nil && !db.private {
		list = append(list, "PostgreSQL at "+db.url.Host)
	}
	return list
}

func needsReset(servers []string) error {
	return settingError("each run needs the same starting state, and chaos never resets your own servers: %s\n"+
		"Add --reset COMMAND. If they keep no data of the command, use --reset true", strings.Join(servers, ", "))
}

// survey finds the locks and the services of the command.
func (c *contest) survey(ctx context.Context, start *snapshot) error {
	var trials []*Trial
	for len(trials) < 1 || c.Reset != "" && len(trials) < 2 { // a reset may make new ids
		r, err := c.play(ctx, start, nil, false, (*round).survey)
		if err != nil {
			return err
		}
		trials = append(trials, r.trial)
		start.lab.database.learnWriters(ctx)
		c.patience, c.messages = max(c.patience, 3*time.Second+3*r.results[0].Took), r.seen.Load()
		c.known = learn(trials)
		if err := r.cleanUp(c.known); err != nil {
			return err
		}
	}
	c.concealed = new(*c.known)
	c.concealed.conceal = true
	c.slowest, c.Stop = trials[0].slowest, cmp.Or(c.Stop, time.Minute+2*c.patience)
	return c.recordReach(trials[0])
}

// recordReach notes the parts of the command that the comparison cannot see.
func (c *contest) recordReach(first *Trial) error {
	record := c.record
	for _, w := range first.Writes {
		_, acquires := c.known.acquires[w.script]
		if acquires && !c.lockParts[w.key] && !w.Accepted.IsZero() && c.known.kindOf(w.key) == nil {
			c.lockParts[w.key], record.Counters = true, 1
		}
		if w.opaque && !c.names.ignored(w.service) {
			verdict.AddOnce(&record.Opaque, w.service)
		}
	}
	for _, l := range c.known.List() {
		if kind := c.known.Locks[l.Pattern]; kind.unknown != "" {
			verdict.AddOnce(&record.Gaps, unknownCommand(kind.unknown))
		}
	}
	for _, a := range c.known.advisory {
		record.Advisory = append(record.Advisory, a.Function)
	}
	if c.messages == 0 {
		verdict.AddOnce(&record.Gaps, "The command sent nothing through chaos. Give it the addresses with --env, --listen or --through.")
	}
	switch {
	case len(record.Opaque) == 0 || c.Reset != "":
		return nil
	case c.Check == "":
		return fmt.Errorf("%w\nchaos cannot read their data, so also add --check with a command that prints or checks it", needsReset(record.Opaque))
	}
	return needsReset(record.Opaque)
}

// observeSerial plays the first serial round. It also shows the effects that pass no proxy.
func (c *contest) observeSerial(ctx context.Context) error {
	r, err := c.playSerial(ctx, c.lanes[0], true, (*round).serial)
	observed := err == nil
	if observed {
		c.record.Addresses, c.record.Files, c.record.CallsSeen = r.bypassed()
	} else if r, err = c.playSerial(ctx, c.lanes[0], false, (*round).serial); err != nil { // sudo fails while it is observed
		return err
	}
	if err := c.traceTokens(ctx, r); err != nil {
		return err
	}
	if observed {
		c.addLanes(ctx, r)
	}
	c.record.Serial = []*verdict.Round{r.value()}
	if slices.ContainsFunc(r.Steps, func(s verdict.Step) bool { return slices.Contains(s.Tables, "nextval") }) {
		c.record.Counters++
	}
	return nil
}

func (c *contest) playSerial(ctx context.Context, lane *snapshot, traps bool, schedule func(*round, context.Context) error) (*round, error) {
	r, err := c.play(ctx, lane, c.known, traps, schedule)
	switch {
	case err != nil:
		return nil, err
	case r.results[0].Failed:
		return nil, r.results[0].failure("the command fails when it runs again from the starting state. Other data may need --reset")
	case r.check != nil && r.check.Failed:
		return nil, r.check.failure("the command of --check fails after two copies have run one after the other")
	}
	return r, nil
}

// plan returns the steps of an experiment, in the order in which to try them.
func (c *contest) plan(fault verdict.Experiment) (stops []verdict.Step) {
	if fault == verdict.Overlap {
		stops = c.planOverlap()
	} else {
		stops = c.record.Plan(c.record.Serial[0].Effects, false)
		stops = stops[:min(len(stops), cmp.Or(c.Stops, DefaultStops))]
	}
	isSaved := func(at verdict.Step) bool {
		return fault.Describe(at) == c.Begin || redact.Value(fault.Describe(at)) == c.Begin
	}
	if i := slices.IndexFunc(stops, isSaved); i > 0 {
		return slices.Concat(stops[i:i+1], stops[:i], stops[i+1:])
	}
	return stops
}

func (c *contest) planOverlap() []verdict.Step {
	record := c.record
	steps := slices.DeleteFunc(slices.Clone(record.Serial[0].Steps), func(s verdict.Step) bool {
		return s.Phase != verdict.First || s.Is(verdict.File, verdict.FileLock) && c.Check == ""
	})
	unseen := c.Check != "" && (len(record.Opaque)+len(record.Files) == 0 || len(record.Addresses) > 0)
	stops := record.Plan(steps, unseen)
	for _, s := range steps { // neither a proxy nor the trap sees the effects in a container
		if !unseen || s.Kind != verdict.Grant || s.Number > 1 {
			continue
		}
		const parts = 4
		for i := time.Duration(1); i < parts && record.Servers != 1; i++ { // a shared server cannot be paused
			at := s
			at.Kind, at.After = verdict.Timed, c.known.Locks[s.Text].Holds[0].Took()*i/parts
			stops = append(stops, at)
		}
		stops = append(stops, s)
	}
	record.Planned = len(stops)
	return verdict.WithCrossed(stops[:min(len(stops), cmp.Or(c.Stops, DefaultStops))], steps)
}

// playStops tries each step of an experiment, up to its first damage. The first call also plays the second serial round.
func (c *contest) playStops(ctx context.Context, fault verdict.Experiment, out io.Writer) error {
	stops, began := c.plan(fault), time.Now()
	var tasks []task
	if len(c.record.Serial) < 2 {
		tasks = append(tasks, func(lane *snapshot) (*round, error) { return c.playSerial(ctx, lane, false, (*round).serial) })
	}
	serials := len(tasks)
	for _, at := range stops {
		tasks = append(tasks, c.disturbed(ctx, fault, at, false))
	}
	if len(stops) > 0 {
		show(out, c.Columns, document.Paragraph{Text: c.heading(fault)})
	}
	var played []*round
	for i := range tasks {
		if i == len(played) {
			end := min(len(tasks), i+len(c.lanes))
			if i < serials && fault != verdict.Overlap { // an interrupted round compares its data with both serial ones
				end = serials
			}
			more, err := c.together(tasks[i:end]...)
			if err != nil {
				return err
			}
			played = append(played, more...)
		}
		if i < serials {
			c.record.Serial = append(c.record.Serial, played[i].value())
			continue
		}
		n := i - serials
		if stops[n].Crossed && (n == 0 || !stops[n-1].Crossed) {
			show(out, c.Columns, document.Paragraph{Text: "crossed: both copies read and stop before the same write. The first copy writes, and then the second"})
		}
		s, err := c.settle(ctx, fault, stops[n], played[i])
		if err != nil {
			return err
		}
		line := fmt.Sprintf("  %d/%d  %s", n+1, len(stops), s)
		if left := time.Since(began) / time.Duration(len(played)) * time.Duration(len(tasks)-len(played)); s.Result != verdict.Damage && left >= 5*time.Second {
			line += fmt.Sprintf("   [%v left]", left.Round(time.Second))
		}
		fmt.Fprintln(out, line)
		if c.HidesValues {
			s = s.withoutValues()
		}
		if len(s.Differences) > 0 {
			show(out, c.Columns, s.differences(2*maxListed, shorten))
		}
		if hangs := fault != verdict.Overlap && played[i].value().TimedOut(); hangs || s.Result == verdict.Damage { // each further step may hang as long
			break
		}
	}
	return nil
}

// heading says what happens at each step of an experiment.
func (c *contest) heading(fault verdict.Experiment) string {
	switch {
	case fault == verdict.LostReply:
		return "lost-reply: one copy runs. The server executes a write, and the connection breaks before the reply"
	case fault == verdict.Kill && c.Serve != "":
		return "kill: the server is killed just after a write. It restarts, its locks expire, and the request comes again"
	case fault == verdict.Kill:
		return "kill: the job is killed just after a write. Its locks expire, and it runs again"
	}
	for _, kind := range c.known.Locks {
		if kind.expires() {
			return "overlapped: the first copy stops, its lease ends, and the second copy runs"
		}
	}
	return "overlapped: the first copy stops, and the second copy runs. There is no lease in Redis to end"
}

// disturbed returns a round of an experiment. isRepeat is set if it must confirm the damage of an earlier round.
func (c *contest) disturbed(ctx context.Context, fault verdict.Experiment, at verdict.Step, isRepeat bool) task {
	switch {
	case fault != verdict.Overlap:
		return c.interrupted(ctx, fault, at, isRepeat)
	case isRepeat:
		return c.overlap(ctx, c.known, at)
	}
	return c.overlap(ctx, c.concealed, at)
}

func (c *contest) overlap(ctx context.Context, known *Knowledge, at verdict.Step) task {
	return func(lane *snapshot) (*round, error) {
		return c.play(ctx, lane, known, at.Is(verdict.File, verdict.FileLock), func(r *round, ctx context.Context) error { return r.overlap(ctx, at) })
	}
}

// maxRepeats limits the rounds in which damage may show a second time.
const maxRepeats = 3

// settle records the first round of a stop, and plays further rounds until the stop has its result.
func (c *contest) settle(ctx context.Context, fault verdict.Experiment, at verdict.Step, first *round) (Stop, error) {
	a, pause := &verdict.Attempt{At: at, Rounds: []*verdict.Round{first.value()}}, first.paused
	controlled := fault != verdict.Overlap && c.controlsRetries
	if fault == verdict.Overlap {
		c.record.Attempts = append(c.record.Attempts, a)
	} else {
		a.Fault, pause, c.record.Interruptions = fault, time.Second, append(c.record.Interruptions, a) // a stored time may have whole seconds
	}
	for ; ; controlled = true {
		s, need := verdict.Next(c.record, a, c.names.ignored)
		var tasks []task
		if need != verdict.Nothing && !controlled {
			tasks = append(tasks, c.control(ctx, at, pause))
			c.controlsRetries = fault != verdict.Overlap
		}
		if need == verdict.Repeat && len(a.Rounds) <= maxRepeats && len(tasks) < len(c.lanes) {
			tasks = append(tasks, c.disturbed(ctx, fault, at, true))
		}
		rounds, err := c.together(tasks...)
		if err != nil || len(tasks) == 0 {
			return Stop(s), err
		}
		if !controlled {
			c.record.Serial, rounds = append(c.record.Serial, rounds[0].value()), rounds[1:]
		}
		for _, again := range rounds {
			a.Rounds = append(a.Rounds, again.value())
		}
	}
}

// control plays a serial round in which the first copy pauses as long as it did in an overlapped round. It
// shows the values that depend on the time, on the duration, or on a sequence.
func (c *contest) control(ctx context.Context, at verdict.Step, pause time.Duration) task {
	return func(lane *snapshot) (*round, error) {
		serial := func(at *verdict.Step) func(*round, context.Context) error {
			return func(r *round, ctx context.Context) (err error) {
				if r.skipped, err = lane.skipNumbers(ctx); err != nil {
					return err
				}
				return r.stopFirst(ctx, at, func() (*child, error) { return nil, concurrent.Sleep(ctx, pause) })
			}
		}
		r, err := c.play(ctx, lane, c.concealed, at.Is(verdict.File, verdict.FileLock), serial(&at))
		if err != nil || r.value().DidWorkOf(c.record.Serial[0]) {
			return r, err
		}
		if r, err = c.playSerial(ctx, lane, false, serial(nil)); err == nil { // the pause alone has changed the work
			return r, nil
		}
		return c.playSerial(ctx, lane, false, (*round).serial) // the command needs certain ids
	}
}
