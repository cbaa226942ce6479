package app

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/app/trap"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/redact"
)

// Command is the application's own test.
type Command struct {
	Args    []string
	Env     []string // NAME=redis, NAME=postgres, or a text with {redis} or {postgres}
	Show    io.Writer
	Columns int // the width of the printed results; 0 for no wrapping
	// Stop is the time limit for one run. If it is 0, Do derives it from the duration of the quiet
	// runs.
	Stop time.Duration

	keepStdout bool            // fill Result.stdout; Result.Output then has the standard error last
	trap       func(trap.Call) // may be nil
}

// Result is one run of the command.
type Result struct {
	*Trial
	Failed bool
	Output string
	Took   time.Duration

	observed *observer // knows the locks that the run has left
	stdout   string
	exit     string        // such as "exit status 1"
	stopped  time.Duration // the time limit, if it stopped the run; otherwise 0
}

// longestQuiet is the time limit for a quiet run.
const longestQuiet = 10 * time.Minute

// Run runs the command once. After an experiment, it removes the locks that the command has left. A
// quiet run changes nothing.
func (lab *Lab) Run(ctx context.Context, c Command, fault Fault, known *Knowledge) (*Result, error) {
	c.Stop = cmp.Or(c.Stop, longestQuiet)
	limited, cancel := context.WithTimeout(ctx, c.Stop)
	defer cancel()
	o := lab.newObserver(limited, known)
	if fault != Quiet {
		newExperiment(o, fault)
	}
	lab.current.Store(o)
	r, err := lab.runToEnd(ctx, c)
	trial := o.end()
	if fault != Quiet {
		err = errors.Join(err, o.cleanUp(known))
	} else {
		lab.database.learnWriters(ctx)
	}
	if err != nil {
		return nil, err
	}
	r.Trial, r.observed = trial, o
	return r, nil
}

// child is a running command.
type child struct {
	*process.Process
	out, errors bytes.Buffer
	started     time.Time
	limit       time.Duration
	release     func() // ends the watchdog and the trap
}

// start starts a command in the current run. The caller must call wait or stop.
func (lab *Lab) start(c Command) (*child, error) {
	p := &child{started: time.Now(), limit: cmp.Or(c.Stop, longestQuiet)}
	cmd := exec.Command(c.Args[0], c.Args[1:]...)
	show := cmp.Or(c.Show, io.Discard)
	cmd.Env, cmd.Stdout = lab.environment(c.Env), io.MultiWriter(&p.out, show)
	cmd.Stderr, cmd.WaitDelay = cmd.Stdout, time.Second // a daemon may keep the output open
	if c.keepStdout {
		cmd.Stderr = io.MultiWriter(&p.errors, show)
	}
	var err error
	removeTrap := func() {}
	if c.trap != nil {
		if removeTrap, err = trap.Set(cmd, c.trap); err != nil {
			return nil, err
		}
	}
	if p.Process, err = lab.machine.Start("the command", cmd); err != nil {
		removeTrap()
		if len(c.Args) == 1 && strings.Contains(c.Args[0], " ") {
			return nil, settingError("%w: write the command without quotes", err)
		}
		return nil, settingError("%w", err)
	}
	lab.current.Load().command.CompareAndSwap(0, int64(p.Pid))
	release, err := startWatchdog(p.Process)
	if err != nil {
		p.Kill()
		removeTrap()
		return nil, err
	}
	p.release = sync.OnceFunc(func() {
		release()
		removeTrap()
	})
	return p, nil
}

// stop ends the command if it still runs. It may be called twice.
func (p *child) stop() error {
	defer p.release()
	if p.Exit() != "" {
		return nil
	}
	return p.Stop(5 * time.Second)
}

// wait waits for the end of the command, and stops it at its time limit.
func (p *child) wait(ctx context.Context) (*Result, error) {
	r := &Result{}
	select {
	case <-p.Done:
	case <-ctx.Done():
	case <-time.After(p.limit):
		r.stopped = p.limit
	}
	if err := errors.Join(p.stop(), context.Cause(ctx)); err != nil {
		return nil, err
	}
	r.Output, r.stdout, r.Took = p.output(), p.out.String(), time.Since(p.started)
	redact.Sent(r.Output) // a report quotes the reason of a failure, and compares the output
	r.Failed, r.exit = !p.Cmd.ProcessState.Success() || r.stopped > 0, p.Exit()
	return r, nil
}

// output may be called after the command has ended.
func (p *child) output() string { return p.out.String() + p.errors.String() }

func (lab *Lab) runToEnd(ctx context.Context, c Command) (*Result, error) {
	p, err := lab.start(c)
	if err != nil {
		return nil, err
	}
	return p.wait(ctx)
}

// shell returns a line for the shell as a command with the same settings.
func (c Command) shell(line string) Command {
	c.Args = []string{"/bin/sh", "-c", line}
	return c
}

// FailedRun is the error for a command that had to succeed.
type FailedRun struct{ what, output string }

func (e *FailedRun) Error() string { return e.what + e.output }

// Marked returns the same error with marks around the private words of the command's output.
func (e *FailedRun) Marked() error { return errors.New(e.what + redact.Message(e.output)) }

// failure returns the error for a command that had to succeed.
func (r *Result) failure(what string) error {
	return settingError("%w", &FailedRun{what + ": ", shorten(r.Failure()) + "\n" + lastLines(r.Output)})
}

// startWatchdog starts a process that kills the command and all its children if this program is
// killed. release ends the watchdog.
func startWatchdog(p *process.Process) (release func(), err error) {
	cmd := exec.Command("/bin/sh", "-c", `read over || kill -KILL "-$1"`, "sh", strconv.Itoa(p.Pid))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so Ctrl-C does not end the watchdog
	pipe, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	return func() {
		_, _ = io.WriteString(pipe, "over\n") // the watchdog may have been killed
		_ = cmd.Wait()
	}, cmd.Start()
}

func lastLines(output string) string { return clean.Text(process.LastLines(output, 20)) }
