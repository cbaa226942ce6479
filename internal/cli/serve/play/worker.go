//go:build !js

package play

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"time"

	"lockchaos/internal/sys/subprocess"
)

// Worker runs tasks one at a time in a child process.
type Worker struct {
	command func() *exec.Cmd
	limit   time.Duration
	queue   chan job
	ctx     context.Context
	stop    context.CancelFunc
	ended   chan struct{}
}

// Errors for a task without an answer.
var (
	ErrBusy   = errors.New("too many simulations are waiting: try again later")
	ErrSlow   = errors.New("the simulation took too long and was stopped")
	ErrBroken = errors.New("the simulation crashed. This is a bug in chaos. Please report it with these settings")
	ErrClosed = errors.New("the server is shutting down")
)

// maxWaiting is the maximum number of waiting tasks.
const maxWaiting = 8

type job struct {
	ctx   context.Context
	task  Task
	reply chan reply
}

type reply struct {
	answer *Answer
	err    error
}

// NewWorker returns a worker that runs each task within limit. command creates a child process,
// which must run Loop. The first task starts the first child. After a task has failed, the next task
// starts a new child.
func NewWorker(command func() *exec.Cmd, limit time.Duration) *Worker {
	w := &Worker{command: command, limit: limit, queue: make(chan job, maxWaiting), ended: make(chan struct{})}
	w.ctx, w.stop = context.WithCancel(context.Background())
	go w.work()
	return w
}

// Close ends the child, and with it the current task.
func (w *Worker) Close() {
	w.stop()
	<-w.ended
}

// Run runs a task when all earlier tasks have ended.
func (w *Worker) Run(ctx context.Context, t Task) (*Answer, error) {
	j := job{ctx, t, make(chan reply, 1)}
	select {
	case w.queue <- j:
	default:
		return nil, ErrBusy
	}
	select {
	case r := <-j.reply:
		return r.answer, r.err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	case <-w.ended:
		return nil, ErrClosed
	}
}

// work is the only goroutine that uses children. The kernel kills a child when the thread that
// started it ends, so this goroutine keeps its thread.
func (w *Worker) work() {
	runtime.LockOSThread() // the thread stays locked until the program ends
	defer close(w.ended)
	var c *child
	for {
		var j job
		select {
		case <-w.ctx.Done():
			c.end()
			return
		case j = <-w.queue:
		}
		if j.ctx.Err() != nil {
			continue // the caller has given up
		}
		var err error
		if c == nil {
			c, err = start(w.command())
		}
		if err != nil {
			j.reply <- reply{nil, fmt.Errorf("cannot start the simulation: %w", err)}
			continue
		}
		a, err := c.ask(w.ctx, w.limit, j.task)
		if err != nil {
			c.end()
			c = nil
		}
		j.reply <- reply{a, err}
	}
}

// child is a process that runs simulations.
type child struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	tasks  *json.Encoder
	answer *json.Decoder
	stderr *startOfOutput
	once   sync.Once
}

func start(cmd *exec.Cmd) (*child, error) {
	c := &child{cmd: cmd, stderr: &startOfOutput{}}
	var err error
	if c.in, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	c.tasks, c.answer = json.NewEncoder(c.in), json.NewDecoder(out)
	cmd.Stderr = c.stderr
	cmd.SysProcAttr = subprocess.Attributes()
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return c, nil
}

// ask sends a task to the child and waits for the answer. After an error, the child cannot be used
// again.
func (c *child) ask(ctx context.Context, limit time.Duration, t Task) (*Answer, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, limit, ErrSlow)
	defer cancel()
	inTime := context.AfterFunc(ctx, func() { _ = c.cmd.Process.Kill() })
	var a Answer
	err := c.tasks.Encode(t)
	if err == nil {
		err = c.answer.Decode(&a)
	}
	switch alive := inTime(); {
	case err == nil && alive:
		return &a, nil
	case errors.Is(context.Cause(ctx), ErrSlow):
		return nil, fmt.Errorf("%w after %s", ErrSlow, limit)
	case ctx.Err() != nil:
		return nil, ErrClosed
	}
	c.end()
	return nil, fmt.Errorf("%w: %s", ErrBroken, c.stderr.line())
}

// end ends the child and waits for it.
func (c *child) end() {
	if c == nil {
		return
	}
	c.once.Do(func() {
		_ = c.cmd.Process.Kill() // the child may have ended by itself
		_ = c.cmd.Wait()         // after a kill, Wait returns an error
	})
}

// startOfOutput keeps the start of the child's standard error, because a crash report begins with
// the cause.
type startOfOutput struct{ text bytes.Buffer }

const maxOutput = 4096

func (l *startOfOutput) Write(p []byte) (int, error) {
	l.text.Write(p[:min(len(p), maxOutput-min(l.text.Len(), maxOutput))])
	return len(p), nil
}

// line returns the first line. The child must have ended.
func (l *startOfOutput) line() string {
	line, _, _ := strings.Cut(strings.TrimSpace(l.text.String()), "\n")
	return line
}
