package vclock

import (
	"bytes"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// asleep reports whether all threads slept at one instant. A scan alone is not enough: a thread can wake
// another that the scan has passed. So no thread may have used a processor meanwhile.
func (tr *tracer) asleep() bool {
	if tr.restless != nil && !tr.sleeps(tr.restless) { // most looks end here
		return false
	}
	before := make(map[*process]time.Duration, len(tr.processes))
	for _, p := range tr.processes {
		if p.stirred {
			before[p] = p.used()
		}
	}
	for _, t := range tr.threads {
		if mayRun := t.stirred || t == tr.woken; mayRun && !tr.sleeps(t) {
			tr.restless = t
			return false
		}
	}
	for p, used := range before {
		if p.used() != used {
			return false
		}
	}
	if id, status := nextStop(); id != 0 { // a parent learns of the end of its child only after the tracer
		tr.handle(id, status)
		return false
	}
	for p, used := range before {
		p.rested = used
		p.stirred = false
	}
	return true
}

// sleeps is false for a thread that waits for the disk or for the tracer.
func (tr *tracer) sleeps(t *thread) bool {
	if t.launching() {
		return false
	}
	var buffer [64]byte // the state follows the id, and a name of at most 15 bytes in parentheses
	stat, errno := readStart(t.stat, buffer[:])
	if errno != 0 {
		return errno == unix.ESRCH || errno == unix.EBADF // the thread is gone
	}
	if state := stat[bytes.LastIndexByte(stat, ')')+2]; state != 'S' {
		return state == 'Z'
	}
	// A thread has the state S before it checks whether it must sleep, and it can be preempted there. This
	// file waits until the thread has left the run queue, or says that it runs.
	call, errno := readStart(t.syscall, buffer[:])
	if errno == unix.EPERM || errno == unix.EACCES {
		tr.fail("the tracer cannot see whether %s sleeps: %v", t.name(), errno)
	}
	return errno == 0 && !bytes.HasPrefix(call, []byte("running"))
}

func readStart(fd int, buffer []byte) ([]byte, unix.Errno) {
	n, _, errno := unix.RawSyscall6(unix.SYS_PREAD64, uintptr(fd), uintptr(unsafe.Pointer(&buffer[0])), uintptr(len(buffer)), 0, 0, 0)
	if errno != 0 {
		return nil, errno
	}
	return buffer[:n], 0
}

// used returns the processor time of all threads.
func (p *process) used() time.Duration {
	const schedulerClock = 2
	var used unix.Timespec
	_, _, _ = unix.RawSyscall(unix.SYS_CLOCK_GETTIME, uintptr(^p.pid<<3|schedulerClock), uintptr(unsafe.Pointer(&used)), 0) // as clock_getcpuclockid(3)
	return time.Duration(used.Nano())
}

// checkSpin fails the clock if a thread that is awake may be waiting for it in a loop. It counts processor
// time, so a busy machine does not matter.
func (tr *tracer) checkSpin(limit time.Duration) {
	if t := tr.restless; t != nil && t.used()-t.rested > limit {
		tr.fail("%s computes for %s without a sleep, so it may wait for the clock in a loop", t.name(), limit)
	}
}
