//go:build amd64 || arm64

package vclock

import (
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// wait4 has no timeout, and cannot wait for a pipe. So the tracer waits for two signals: SIGCHLD tells of a
// stop, and SIGIO of a request. The calls are raw, because Go's scheduler would wake a thread for each.

const stopSignal, requestSignal uint64 = 1 << (unix.SIGCHLD - 1), 1 << (unix.SIGIO - 1)

const signalSetSize = 8

// listen prepares the main thread for serve.
func listen() error {
	var byDefault [4]uint64 // a struct sigaction; Go's handler would run at each stop
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(unix.SIGCHLD), uintptr(unsafe.Pointer(&byDefault)), 0, signalSetSize, 0, 0)
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1000, 0, 0, 0) // in nanoseconds; the default would double shortestPause
	mask(unix.SIG_BLOCK, requestSignal)
	const toThread = 0
	owner := [2]int32{toThread, int32(unix.Gettid())}
	_, _, errno := unix.RawSyscall(unix.SYS_FCNTL, 0, unix.F_SETOWN_EX, uintptr(unsafe.Pointer(&owner)))
	if errno != 0 {
		return errno
	}
	_, err := unix.FcntlInt(0, unix.F_SETFL, unix.O_ASYNC)
	return err
}

func mask(how uintptr, signals uint64) {
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGPROCMASK, how, uintptr(unsafe.Pointer(&signals)), 0, signalSetSize, 0, 0)
}

// serve waits up to d for a stop or a request. It reports whether it has handled a stop. Another thread of
// Go may take a SIGCHLD, so d must be short.
func (tr *tracer) serve(d time.Duration) bool {
	mask(unix.SIG_BLOCK, stopSignal)
	id, status := nextStop()
	if id == 0 {
		signals, timeout := stopSignal|requestSignal, unix.NsecToTimespec(int64(d))
		got, _, _ := unix.RawSyscall6(unix.SYS_RT_SIGTIMEDWAIT, uintptr(unsafe.Pointer(&signals)), 0, uintptr(unsafe.Pointer(&timeout)), signalSetSize, 0, 0)
		tr.asked = tr.asked || unix.Signal(got) == unix.SIGIO
		id, status = nextStop()
	}
	mask(unix.SIG_UNBLOCK, stopSignal)
	if id != 0 {
		tr.handle(id, status)
	}
	return id != 0
}

// nextStop returns a thread that has stopped or ended, or 0.
func nextStop() (id int, status unix.WaitStatus) {
	got, _, errno := unix.RawSyscall6(unix.SYS_WAIT4, ^uintptr(0), uintptr(unsafe.Pointer(&status)), unix.WALL|unix.WNOHANG, 0, 0, 0)
	if errno != 0 { // nothing is traced
		return 0, 0
	}
	return int(got), status
}
