package app

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/concurrent"
)

// Twice tests one job or one request without a test. Two copies of the command run one after the
// other, and then overlapped. An outcome that no serial order gives is damage.
type Twice struct {
	Command
	Start
	Serve string // a line for the shell that starts the server to which the command sends its request
	Check string // a line for the shell that fails if the data is wrong; its output is compared, too
	Stops int    // the maximum number of overlapped runs; 0 means DefaultStops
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

// contest is the state of one call of Lab.Twice.
type contest struct {
	Twice
	lab      *Lab
	snapshot *snapshot
	report   *Comparison

	// The survey finds these.
	known     *Knowledge
	lockParts map[string]bool // keys that an acquire changes beside its lock
	opaque    []string        // services whose messages are not understood
	patience  time.Duration   // how long a copy may be silent
	slowest   time.Duration   // the longest wait for a reply
	messages  int64           // of both copies

	serials  []*round
	bypassed unproxied       // in the first serial run
	usual    map[string]bool // the endings of copies that have done their work
}

// Twice makes all runs, and prints each result at once.
func (lab *Lab) Twice(ctx context.Context, t Twice, out io.Writer) (*Comparison, error) {
	if own := lab.ownServers(); len(own) > 0 && t.Reset == "" {
		return nil, needsReset(own)
	}
	t.keepStdout = true
	c := &contest{Twice: t, lab: lab, lockParts: map[string]bool{}, usual: map[string]bool{}, report: &Comparison{Command: t.Args}}
	var err error
	if c.snapshot, err = lab.prepare(ctx, t.Command, t.Start); err != nil {
		return nil, err
	}
	if err := c.explore(ctx); err != nil {
		return nil, err
	}
	if c.addSerial(ctx, true, (*round).serial) == nil {
		c.bypassed = c.serials[0].bypassed()
	} else {
		c.report.note("The command fails while chaos observes its system calls, as sudo does. Its files and other connections were not seen.")
	}
	for len(c.serials) < 2 {
		if err := c.addSerial(ctx, false, (*round).serial); err != nil {
			return nil, err
		}
	}
	fmt.Fprintln(out, "one after the other")
	c.known.write(out)
	stops := c.plan()
	if len(stops) > 0 {
		fmt.Fprintln(out, "overlapped: the first copy stops, its lease ends, and the second copy runs")
	}
	for _, at := range stops {
		s, err := c.try(ctx, at)
		if err != nil {
			return nil, err
		}
		s.write(out)
		if c.report.Stops = append(c.report.Stops, s); s.Result == damaged {
			break
		}
	}
	c.conclude()
	c.report.write(out)
	return c.report, nil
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

// explore finds the locks and the services of the command.
func (c *contest) explore(ctx context.Context) error {
	var trials []*Trial
	for len(trials) < 1 || c.Reset != "" && len(trials) < 2 { // a reset may make new ids
		r, err := c.play(ctx, nil, false, (*round).survey)
		if err != nil {
			return err
		}
		trials = append(trials, r.trial)
		c.lab.database.learnWriters(ctx)
		c.patience, c.messages = max(c.patience, 3*time.Second+3*r.results[0].Took), r.trial.seen.Load()
		c.known = learn(trials)
		if err := r.trial.cleanUp(c.known); err != nil {
			return err
		}
	}
	t := trials[0]
	t.mu.Lock()
	defer t.mu.Unlock()
	c.slowest, c.Stop = t.slowest, cmp.Or(c.Stop, time.Minute+2*c.patience)
	for _, w := range t.Writes {
		if _, acquires := c.known.acquires[w.script]; acquires {
			c.lockParts[w.key] = true
		}
		if w.opaque && !slices.Contains(c.opaque, w.service) && !t.names.ignored(w.service) {
			c.opaque = append(c.opaque, w.service)
		}
	}
	if len(c.opaque) > 0 && c.Reset == "" {
		return needsReset(c.opaque)
	}
	return nil
}

func (c *contest) addSerial(ctx context.Context, traps bool, schedule func(*round, context.Context) error) error {
	r, err := c.play(ctx, c.known, traps, schedule)
	switch {
	case err != nil:
		return err
	case r.results[0].Failed:
		return r.results[0].failure("the command fails when it runs again from the starting state. Other data may need --reset")
	case r.check != nil && r.check.Failed:
		return r.check.failure("the command of --check fails after two copies have run one after the other")
	}
	c.serials = append(c.serials, r)
	c.usual[r.results[0].ending()], c.usual[r.results[1].ending()] = true, true
	return nil
}

// plan returns the stops to try.
func (c *contest) plan() []step {
	steps := slices.DeleteFunc(slices.Clone(c.serials[0].steps), func(s step) bool { return s.kind == fileStep && c.Check == "" })
	unseen := c.Check != "" && (len(c.opaque)+len(c.bypassed.data()) == 0 || len(c.bypassed.addresses) > 0)
	stops, repeats := chooseStops(steps, unseen)
	if unseen {
		stops = append(stops, blindStops(steps, c.known, c.serverCount() != 1)...)
	}
	if repeats > 0 {
		c.report.note("The first copy was not stopped at %s in the middle of a loop.", count(repeats, "step", "steps"))
	}
	if most := cmp.Or(c.Stops, DefaultStops); len(stops) > most {
		c.report.doubt("Only %d of %d stops were tried. Add --stops %[2]d.", most, len(stops))
		return stops[:most]
	}
	return stops
}

// try overlaps the copies at one stop. Damage must show twice. In the first run, the release of a
// lost lock reports success, so an error about the lock cannot be the cause. In the second, each
// reply is real.
func (c *contest) try(ctx context.Context, at step) (Stop, error) {
	overlap := func(r *round, ctx context.Context) error { return r.overlap(ctx, at) }
	concealed := *c.known
	concealed.conceal = true
	r, err := c.play(ctx, &concealed, at.kind == fileStep, overlap)
	if err != nil {
		return Stop{}, err
	}
	if s := c.judge(r, at); s.Result != damaged {
		if s.Result == same && at.kind == lockStep {
			c.usual[r.results[0].ending()] = true
		}
		return s, nil
	}
	if err := c.control(ctx, &concealed, at, r.paused); err != nil {
		return Stop{}, err
	}
	s := c.judge(r, at)
	for range 3 {
		if s.Result != damaged {
			return s, nil
		}
		again, err := c.play(ctx, c.known, at.kind == fileStep, overlap)
		if err != nil {
			return Stop{}, err
		}
		if slices.ContainsFunc(c.judge(again, at).Differences, s.has) {
			return s, nil
		}
	}
	s.Result = unclear
	c.report.doubt("A difference %s did not repeat. Leave out values that vary with --ignore.", shorten(s.At))
	return s, nil
}

// control adds a serial run in which the first copy pauses as long as it did in an overlapped run. It
// shows the values that depend on the time, on the duration, or on a sequence.
func (c *contest) control(ctx context.Context, concealed *Knowledge, at step, pause time.Duration) error {
	serial := func(at *step) func(*round, context.Context) error {
		return func(r *round, ctx context.Context) error {
			if err := c.snapshot.skipNumbers(ctx); err != nil {
				return err
			}
			return r.stopFirst(ctx, at, func() (*child, error) { return nil, concurrent.Sleep(ctx, pause) })
		}
	}
	r, err := c.play(ctx, concealed, at.kind == fileStep, serial(&at))
	if err != nil {
		return err
	}
	first := c.serials[0]
	if !maps.Equal(r.trial.effects().accepted, first.trial.effects().accepted) || r.results[0].ending() != first.results[0].ending() || r.check != nil && r.check.Failed {
		if c.addSerial(ctx, false, serial(nil)) == nil { // the pause alone has changed the work
			return nil
		}
		return c.addSerial(ctx, false, (*round).serial) // the command needs certain ids
	}
	c.serials = append(c.serials, r)
	return nil
}
