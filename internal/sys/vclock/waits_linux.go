//go:build amd64 || arm64

package vclock

import (
	"math"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/seccomp"
)

// timedCall describes a system call that waits with a timeout.
type timedCall struct {
	timeout int // the argument that has it
	// unit is a millisecond if that argument is a number. Otherwise it points to seconds and a count of units.
	unit   time.Duration
	sleeps bool       // it waits for nothing else, and its next argument takes the rest of an interrupted sleep
	counts bool       // it writes the time that is left into its timeout
	sets   bool       // it has the three sets of select(2)
	expiry unix.Errno // its error when the time is over
}

var timedCalls = map[uint64]timedCall{
	unix.SYS_FUTEX:           {timeout: 3, unit: time.Nanosecond, expiry: unix.ETIMEDOUT},
	unix.SYS_RT_SIGTIMEDWAIT: {timeout: 2, unit: time.Nanosecond, expiry: unix.EAGAIN},
	unix.SYS_SEMTIMEDOP:      {timeout: 3, unit: time.Nanosecond, expiry: unix.EAGAIN},
	unix.SYS_NANOSLEEP:       {timeout: 0, unit: time.Nanosecond, sleeps: true},
	unix.SYS_CLOCK_NANOSLEEP: {timeout: 2, unit: time.Nanosecond, sleeps: true},
	sysEpollWait:             {timeout: 3, unit: time.Millisecond},
	unix.SYS_EPOLL_PWAIT:     {timeout: 3, unit: time.Millisecond},
	unix.SYS_EPOLL_PWAIT2:    {timeout: 3, unit: time.Nanosecond},
	sysPoll:                  {timeout: 2, unit: time.Millisecond},
	unix.SYS_PPOLL:           {timeout: 2, unit: time.Nanosecond, counts: true},
	sysSelect:                {timeout: 4, unit: time.Microsecond, counts: true, sets: true},
	unix.SYS_PSELECT6:        {timeout: 4, unit: time.Nanosecond, counts: true, sets: true},
}

// Operations of futex(2), and the bits of its second argument.
const (
	futexWait, futexWake, futexWaitBitset         = 0, 1, 9
	futexLockPI, futexWaitRequeuePI, futexLockPI2 = 6, 11, 13
	futexOperation, futexWallClock                = 0x7f, 0x100
)

func waitRules() []seccomp.Rule {
	rules := []seccomp.Rule{seccomp.Always(unix.SYS_RESTART_SYSCALL)}
	for number, kind := range timedCalls {
		if kind.unit == time.Millisecond {
			const negative = 1 << 31 // such a wait has no end
			rules = append(rules, seccomp.Rule{Number: uint32(number), Argument: uint32(kind.timeout), Test: unix.BPF_JSET, Value: negative, Not: true})
		} else {
			rules = append(rules, withPointer(uint32(number), kind.timeout)...)
		}
	}
	return rules
}

// withPointer selects the calls in which an argument is not nil.
func withPointer(number uint32, argument int) []seccomp.Rule {
	lower := seccomp.Rule{Number: number, Argument: uint32(argument), Test: unix.BPF_JSET, Value: math.MaxUint32}
	upper := lower
	upper.UpperHalf = true
	return []seccomp.Rule{lower, upper}
}

// wait is a timed call from which the tracer has removed the timeout.
type wait struct {
	timedCall
	entry    call // as the thread made it
	deadline time.Duration
	order    int
	absolute bool
	onWall   bool // it waits until a time of the wall clock
	instant  bool // it takes no virtual time
	over     bool // the tracer has interrupted it
}

// turns counts how often a thread has waited without any virtual time passing.
type turns struct {
	at    time.Duration
	count int
}

// A sleep of less than shortestWait takes no virtual time, or each pause of a garbage collector would move
// the clock. But an event loop may poll until a time has come. So after maxTurns, each wait is that long.
const shortestWait, maxTurns = time.Millisecond, 100

func (t *turns) tooMany(now time.Duration) bool {
	if t.at != now {
		*t = turns{at: now}
	}
	t.count++
	return t.count > maxTurns
}

// enterWait turns a timed wait into an endless one, and notes its deadline. It leaves other calls alone.
func (t *thread) enterWait(c call, now time.Duration, order int) {
	w := t.resumedWait(c)
	if w == nil {
		w = t.newWait(c, now)
	}
	if w == nil {
		return
	}
	w.order = order
	t.wait, t.interrupted = w, nil
	endless := c
	endless.number, endless.arguments = w.entry.number, w.entry.arguments
	switch {
	case w.sleeps: // it polls no file, so the first argument does not matter
		endless.number = unix.SYS_PPOLL
		clear(endless.arguments[1:])
	case w.unit == time.Millisecond:
		endless.arguments[w.timeout] = math.MaxUint64
	default:
		endless.arguments[w.timeout] = 0
	}
	t.replaceCall(endless)
}

// resumedWait returns the wait that the kernel continues after a signal without a handler, or nil.
func (t *thread) resumedWait(c call) *wait {
	w := t.interrupted
	if w == nil || c.number != unix.SYS_RESTART_SYSCALL {
		return nil
	}
	if same := c.next == w.entry.next && c.stack == w.entry.stack && c.arguments[w.timeout] == w.entry.arguments[w.timeout]; !same {
		return nil
	}
	return w
}

// newWait returns nil for a call that has no deadline, or that returns at once.
func (t *thread) newWait(c call, now time.Duration) *wait {
	kind, timed := timedCalls[c.number]
	operation := c.arguments[1] & futexOperation
	if !timed || c.number == unix.SYS_FUTEX && operation != futexWait && operation != futexWaitBitset {
		return nil
	}
	timeout, valid := t.timeoutOf(&c, kind)
	if !valid {
		return nil
	}
	w := &wait{timedCall: kind, entry: c}
	absolute, onWall := c.hasDeadline()
	w.absolute, w.onWall = absolute, absolute && onWall
	switch {
	case w.onWall:
		w.deadline = timeout - t.wall
	case absolute:
		w.deadline = timeout
	case kind.sleeps && timeout < shortestWait:
		w.deadline = now
	default:
		w.deadline = now + timeout
	}
	if w.deadline <= now && t.turns.tooMany(now) {
		w.deadline = now + shortestWait
	} else if timeout == 0 {
		return nil
	}
	w.instant = w.deadline <= now
	return w
}

const mostSeconds = 4e9 // more than a century, and no sum overflows

// timeoutOf reads the timeout of a call. It is not valid if the kernel would wait for ever, or reject it.
func (t *thread) timeoutOf(c *call, kind timedCall) (timeout time.Duration, valid bool) {
	argument := c.arguments[kind.timeout]
	if kind.unit == time.Millisecond {
		return time.Duration(int32(argument)) * time.Millisecond, int32(argument) >= 0
	}
	if argument == 0 {
		return 0, false
	}
	seconds, units := t.readPair(argument)
	tooManyUnits := kind.unit == time.Nanosecond && units >= int64(time.Second) // select carries microseconds over
	return time.Duration(min(seconds, mostSeconds))*time.Second + time.Duration(units)*kind.unit, seconds >= 0 && units >= 0 && !tooManyUnits
}

// hasDeadline reports whether the timeout of a call is a point in time, and whether it is on the wall clock.
func (c *call) hasDeadline() (absolute, onWall bool) {
	switch c.number {
	case unix.SYS_FUTEX:
		return c.arguments[1]&futexOperation == futexWaitBitset, c.arguments[1]&futexWallClock != 0
	case unix.SYS_CLOCK_NANOSLEEP:
		return c.arguments[1]&unix.TIMER_ABSTIME != 0, int32(c.arguments[0]) == unix.CLOCK_REALTIME
	}
	return false, false
}

// wake ends the wait of a thread at its deadline.
func (t *thread) wake() {
	t.wait.over = true
	ptrace(unix.PTRACE_INTERRUPT, t.id, 0)
}

// leaveWait gives a thread its registers back, with the result that its own call would have had.
func (t *thread) leaveWait(now time.Duration) {
	// An interrupted call has one of these results inside the kernel. After restartBlock, it goes on in restart_syscall.
	const firstRestart, restartBlock = -512, -516
	w := t.wait
	t.wait = nil
	exit, alive := t.registers()
	if !alive {
		return
	}
	c, result, left := w.entry, exit.result, max(w.deadline-now, 0)
	interrupted := result == -int64(unix.EINTR) || result <= firstRestart
	switch {
	case interrupted && w.over:
		result = t.timeOut(w)
		c.number = noCall // so no restart
	case interrupted:
		result = restartBlock
		t.interrupted = w
		if rest := c.arguments[w.timeout+1]; w.sleeps && !w.absolute && rest != 0 {
			t.writeDuration(rest, left, w.unit)
		}
	}
	if w.counts {
		t.writeDuration(c.arguments[w.timeout], left, w.unit)
	}
	t.endCall(c, result)
}

// timeOut returns the result of a call whose time is over, and empties its sets of files.
func (t *thread) timeOut(w *wait) int64 {
	for _, set := range w.entry.arguments[1:4] {
		if w.sets && set != 0 {
			_ = t.write(set, make([]byte, (uint32(w.entry.arguments[0])+7)/8))
		}
	}
	return -int64(w.expiry)
}

func (t *thread) writeDuration(at uint64, d, unit time.Duration) {
	t.writePair(at, int64(d/time.Second), int64(d%time.Second/unit))
}
