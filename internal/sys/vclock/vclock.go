// Package vclock runs unchanged programs on a virtual clock. The clock stands still while any of their
// threads computes. When all sleep, the caller lets it jump to the next timer. A clock can also follow real
// time, at any rate.
//
// It works on Linux with amd64 or arm64, without privileges. Each clock has a tracer process:
//
//   - A seccomp filter stops a thread at each timed wait. The tracer removes the timeout, and interrupts
//     the call at its virtual deadline.
//   - Programs read the time from two words that the tracer writes into their copy of the vDSO. The tracer
//     itself answers a system call for the time, and a read of the time stamp counter (but see CounterIsReal).
//   - The filter also stops the calls through which real time could reach a program. The clock then
//     fails for good, and the caller must discard what the programs have done.
//
// The kernel kills the programs and all their descendants when the tracer ends, and the tracer ends with
// the caller.
package vclock

import (
	"cmp"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"lockchaos/internal/sys/affinity"
)

// This program starts itself in three roles, which a variable chooses.
//
// The tracer needs a process of its own, because package exec would take a stop of a child for its end.
// Only a process itself can install a filter, so each command starts as a launcher.
const (
	self             = "/proc/self/exe"
	tracerVariable   = "LOCKCHAOS_CLOCK_TRACER"   // the rate of the time stamp counter
	launcherVariable = "LOCKCHAOS_CLOCK_LAUNCHER" // the pid of the tracer, a space, and the path of the command
	probeVariable    = "LOCKCHAOS_CLOCK_PROBE"
)

const (
	// uptime is the monotonic time of a new clock. Some programs take a time near 0 for "never".
	uptime = 1000 * time.Second
	// spinLimit is the processor time that a process may use without a sleep. A JVM needs seconds to start.
	spinLimit = 8 * time.Second
	// stallLimit is the real time for which a thread may wait for a file.
	stallLimit = 30 * time.Second
)

// request is a message to the tracer. It has a fixed size, so that it takes one write.
type request struct {
	Do   action
	Pid  int64
	Port int64
	Core int64
	// Wall is a wall clock at the monotonic time 0, and Until is a monotonic time.
	Wall, Until    time.Duration
	SpinLimit, Gap time.Duration
	StallLimit     time.Duration
	Patience       time.Duration
	Rate           float64
}

// action names the method of Clock that has sent a request.
type action int64

const (
	doAdvance action = iota
	doStart
	doSkew
	doServe
	doFollow
	doRead
	doPin
	doStand
	doForget
)

type reply struct {
	Now     time.Duration // the monotonic time
	Reading *Reading
	Trouble string
	Busy    bool // see ErrBusy

	CounterTrapped bool
}

// Reading is what the clocks of a program showed at a moment of real time.
type Reading struct {
	Wall, At  time.Time
	Monotonic time.Duration
}

// Clock is the time of some programs. Its methods are safe for concurrent use. After an error of the
// clock, all later calls return that error.
type Clock struct {
	tracer     *exec.Cmd
	wall       time.Duration // since 1970, at the monotonic time 0
	spinLimit  time.Duration
	stallLimit time.Duration

	mu       sync.Mutex
	requests io.Writer
	replies  *gob.Decoder
	replyFD  uintptr
	now      time.Duration // the monotonic time
	gap      time.Duration
	patience time.Duration
	follows  bool
	err      error

	counterTrapped bool
}

// epoch is the wall time of each new clock. So a program that takes its random seed from the time repeats its runs.
var epoch = time.Date(2030, time.January, 7, 12, 0, 0, 0, time.UTC)

// New returns a clock that stands still. The caller must close it.
func New() (*Clock, error) {
	if !supported {
		return nil, errors.New("the virtual clock needs Linux on amd64 or arm64")
	}
	c := &Clock{tracer: exec.Command(self), wall: time.Duration(epoch.UnixNano()) - uptime, spinLimit: spinLimit, stallLimit: stallLimit}
	c.tracer.Env = append(os.Environ(), fmt.Sprintf("%s=%d", tracerVariable, counterRate()))
	c.tracer.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so Ctrl-C does not end the tracer
	requests, errIn := c.tracer.StdinPipe()
	replies, errOut := c.tracer.StdoutPipe()
	if err := cmp.Or(errIn, errOut, c.tracer.Start()); err != nil {
		return nil, fmt.Errorf("cannot start the tracer: %w", err)
	}
	c.requests, c.replies = requests, gob.NewDecoder(replies)
	c.replyFD = replies.(*os.File).Fd()
	if _, err := c.receive(); err != nil { // the tracer says that it listens
		c.Close()
		return nil, err
	}
	return c, nil
}

// Close kills the programs and their descendants. It may be called twice, and it ends a call that waits.
func (c *Clock) Close() {
	_ = c.tracer.Process.Kill() // it may have ended
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.tracer.Wait()
}

// Now returns the wall clock of a program without an offset. It waits for a call that is under way, so it
// is never behind a program.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Unix(0, int64(c.wall+c.now))
}

// Start is like cmd.Start, for a command without ExtraFiles. If the program cannot be executed, it ends with
// the exit code 127. The programs of two commands must talk to each other only through the caller.
func (c *Clock) Start(cmd *exec.Cmd) error {
	ready, isReady, errReady := os.Pipe()
	awaitTracer, traced, errTraced := os.Pipe()
	defer func() { _, _ = ready.Close(), traced.Close() }() // a launcher goes on when traced is closed
	path := cmd.Path
	cmd.Env = append(withJavaOptions(cmd.Environ()), fmt.Sprintf("%s=%d %s", launcherVariable, c.tracer.Process.Pid, path))
	cmd.Path, cmd.ExtraFiles = self, []*os.File{isReady, awaitTracer}
	err := cmp.Or(errReady, errTraced)
	if err == nil {
		err = cmd.Start()
	}
	cmd.Path = path
	_, _ = isReady.Close(), awaitTracer.Close()
	if err != nil {
		return err
	}
	_, _ = io.Copy(io.Discard, ready) // if the launcher has died instead, the tracer fails
	if err = c.call(request{Do: doStart, Pid: int64(cmd.Process.Pid), Wall: c.wall}); err != nil {
		_, _ = cmd.Process.Kill(), cmd.Wait()
	}
	return err
}

// Skew sets the wall clock of a command and its descendants, so that it is ahead of Now by an offset.
func (c *Clock) Skew(pid int, ahead time.Duration) error {
	return c.call(request{Do: doSkew, Pid: int64(pid), Wall: c.wall + ahead})
}

// Follow lets the clock move by itself, at a multiple of real time, in steps of about a millisecond. The programs may
// then connect to anybody, and can be stopped by a signal. Do not call Settle or Advance afterwards.
//
// A first call before Start also sets the wall clock to the real one.
func (c *Clock) Follow(rate float64) error {
	c.mu.Lock()
	if !c.follows {
		c.wall = time.Duration(time.Now().UnixNano()) - c.now
		c.follows = true
	}
	c.mu.Unlock()
	return c.call(request{Do: doFollow, Rate: rate})
}

// Unattended calls f while the clock follows real time, and the programs may connect to anybody. It suits the start
// of servers that talk to each other. Now is wrong meanwhile.
func (c *Clock) Unattended(f func() error) error {
	const rate = 4
	if err := c.call(request{Do: doFollow, Rate: rate}); err != nil {
		return err
	}
	err := f()
	return cmp.Or(c.call(request{Do: doStand}), err)
}

// Read returns the clocks that a command has in its memory.
func (c *Clock) Read(pid int) (Reading, error) {
	r, err := c.ask(request{Do: doRead, Pid: int64(pid)})
	if err != nil {
		return Reading{}, err
	}
	return *r.Reading, nil
}

// Thin saves the processor time of fast timers. After a short burst, the timers of each thread end at least
// gap apart, so each is late by at most gap. A loop that counts its sleeps gets slower. With 0, all are exact.
func (c *Clock) Thin(gap time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gap = gap
}

// ForgetTimers allows each thread a new burst, so earlier timers delay no later one. See Thin.
func (c *Clock) ForgetTimers() error { return c.call(request{Do: doForget}) }

// ErrBusy says that a program still computes. It is no failure: the time has not moved, and the caller may ask again.
var ErrBusy = errors.New("a program computes without a sleep")

// SetPatience lets Settle and Advance return ErrBusy once a program has used this much processor time without a
// sleep. After three times as much, the clock fails. With 0, they wait for the program.
func (c *Clock) SetPatience(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.patience = d
}

// Pin moves the tracer and all programs to one core. They mostly take turns, so that is faster. A program that
// starts later sees only this core.
func (c *Clock) Pin(core affinity.Core) error { return c.call(request{Do: doPin, Core: int64(core)}) }

// Serves lets the programs connect to a port of the loopback address, at which the caller answers before
// it lets time pass. Any other connection fails the clock, because its peer may live in real time.
func (c *Clock) Serves(port int) error { return c.call(request{Do: doServe, Port: int64(port)}) }

// Settle waits until all threads sleep. It takes no virtual time.
func (c *Clock) Settle() error { return c.call(request{}) }

// Advance jumps from timer to timer, until a program may have had an effect or the time is limit. All threads
// sleep again then.
func (c *Clock) Advance(limit time.Time) error {
	return c.call(request{Until: time.Duration(limit.UnixNano()) - c.wall})
}

// Pass lets a time pass, whatever the programs do meanwhile.
func (c *Clock) Pass(d time.Duration) error {
	end := c.Now().Add(d)
	for {
		if err := c.Advance(end); err != nil || !c.Now().Before(end) {
			return err
		}
	}
}

func (c *Clock) call(r request) error {
	_, err := c.ask(r)
	return err
}

func (c *Clock) ask(r request) (answer reply, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r.SpinLimit, r.Gap, r.Patience = c.spinLimit, c.gap, c.patience
	r.StallLimit = c.stallLimit
	if c.patience > 0 {
		r.SpinLimit = 3 * c.patience
	}
	if c.err == nil {
		_ = binary.Write(c.requests, binary.NativeEndian, r) // receive reports a tracer that has ended
		answer, c.err = c.receive()
	}
	if c.err == nil && answer.Busy {
		return answer, ErrBusy
	}
	return answer, c.err
}

func (c *Clock) receive() (r reply, err error) {
	affinity.Await(c.replyFD)
	if err := c.replies.Decode(&r); err != nil {
		return r, fmt.Errorf("the tracer has ended: %w", err)
	}
	if r.Trouble != "" {
		return r, errors.New(r.Trouble)
	}
	c.now, c.counterTrapped = r.Now, r.CounterTrapped
	return r, nil
}
