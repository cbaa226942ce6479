package vclock

import (
	"math"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"lockchaos/internal/sys/tracee"
)

// Newer processors lack these calls.
const (
	sysAlarm     = unix.SYS_ALARM
	sysEpollWait = unix.SYS_EPOLL_WAIT
	sysOpen      = unix.SYS_OPEN
	sysPause     = unix.SYS_PAUSE
	sysPoll      = unix.SYS_POLL
	sysSelect    = unix.SYS_SELECT
	sysTime      = unix.SYS_TIME
)

func callOf(r unix.PtraceRegs) call {
	return call{number: r.Orig_rax, arguments: [6]uint64{r.Rdi, r.Rsi, r.Rdx, r.R10, r.R8, r.R9}, result: int64(r.Rax), next: r.Rip, stack: r.Rsp, raw: r}
}

// isAtEntry tells the two stops of PTRACE_SYSCALL apart.
func (c *call) isAtEntry() bool { return c.result == -int64(unix.ENOSYS) }

// replaceCall sets the number and the arguments.
func (t *thread) replaceCall(c call) {
	r := c.raw
	r.Orig_rax = c.number
	for i, register := range [...]*uint64{&r.Rdi, &r.Rsi, &r.Rdx, &r.R10, &r.R8, &r.R9} {
		*register = c.arguments[i]
	}
	t.setRegisters(r)
}

// endCall also sets the result.
func (t *thread) endCall(c call, result int64) {
	c.raw.Rax = uint64(result)
	t.replaceCall(c)
}

// clockCode follows two words of nanoseconds: the monotonic clock, and the wall clock.
const clockCode = "" +
	// clock_gettime(id, out)
	"\x83\xff\x07\x77\x35" + // if id > 7, goto kernel
	"\xb8\x0c\x00\x00\x00\x0f\xa3\xf8\x72\x2b" + // if id is 2 or 3, which count processor time, goto kernel
	"\x48\x8b\x05\xda\xff\xff\xff" + // rax = monotonic
	"\xb9\x21\x00\x00\x00\x0f\xa3\xf9\x48\x0f\x42\x05\xd2\xff\xff\xff" + // if id is 0 or 5, rax = wall
	"\x31\xd2\xb9\x00\xca\x9a\x3b\x48\xf7\xf1" + // rax, rdx = rax / 1e9, rax % 1e9
	"\x48\x89\x06\x48\x89\x56\x08\x31\xc0\xc3" + // *out = {rax, rdx}; return 0
	"\xb8\xe4\x00\x00\x00\x0f\x05\xc3" + // kernel: return the system call
	// gettimeofday(out)
	"\x48\x85\xff\x74\x22" + // if out is nil, return 0
	"\x48\x8b\x05\xaa\xff\xff\xff\x31\xd2\xb9\xe8\x03\x00\x00\x48\xf7\xf1" + // rax = wall / 1e3
	"\x31\xd2\xb9\x40\x42\x0f\x00\x48\xf7\xf1" + // rax, rdx = rax / 1e6, rax % 1e6
	"\x48\x89\x07\x48\x89\x57\x08\x31\xc0\xc3" + // *out = {rax, rdx}; return 0
	// time(out)
	"\x48\x8b\x05\x85\xff\xff\xff\x31\xd2\xb9\x00\xca\x9a\x3b\x48\xf7\xf1" + // rax = wall / 1e9
	"\x48\x85\xff\x74\x03\x48\x89\x07\xc3" // if out is not nil, *out = rax; return rax

var clocks = tracee.Clocks{
	Code:         append(make([]byte, wordsSize), clockCode...),
	ClockGettime: wordsSize, Gettimeofday: wordsSize + 0x42, Time: wordsSize + 0x6c,
}

// trapCounter makes each read of the time stamp counter a fault, in this thread and its programs.
func trapCounter() error { return unix.Prctl(unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV, 0, 0, 0) }

// tryCounterTrap reads the counter under the trap. It sets the trap itself, so that a defect of the launcher cannot
// look like a limit of the machine.
func tryCounterTrap() {
	_ = unix.Prctl(unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV, 0, 0, 0) // the launcher has reported a refusal
	realCounter()
}

// markCounterReads has nothing to do, because trapCounter covers them.
func (*process) markCounterReads() error { return nil }

func realCounter() uint64

// counterRate returns the ticks in a second, in whole millions.
var counterRate = sync.OnceValue(func() uint64 {
	first, began := sampleCounter()
	time.Sleep(10 * time.Millisecond)
	last, ended := sampleCounter()
	return 1e6 * uint64(math.Round(float64(last-first)*float64(time.Microsecond)/float64(ended.Sub(began))))
})

// sampleCounter reads the counter and the time together. It takes the quickest of some tries, which nothing has interrupted.
func sampleCounter() (ticks uint64, at time.Time) {
	quickest := uint64(math.MaxUint64)
	for range 20 {
		before := realCounter()
		now := time.Now()
		if took := realCounter() - before; took < quickest {
			quickest = took
			ticks, at = before, now
		}
	}
	return ticks, at
}

// answerCounter handles a fault that the instruction rdtsc or rdtscp has caused, and reports whether it was one.
func (tr *tracer) answerCounter(t *thread) bool {
	c, _ := t.registers()
	r := c.raw
	switch code := string(t.read(r.Rip, 3)); {
	case code[:2] == "\x0f\x31":
		r.Rip += 2
	case code == "\x0f\x01\xf9":
		r.Rip += 3
		r.Rcx = 0
	default:
		return false
	}
	r.Rax, r.Rdx = tr.ticks()&math.MaxUint32, tr.ticks()>>32
	t.setRegisters(r)
	tr.counterTrapped = true
	return true
}
