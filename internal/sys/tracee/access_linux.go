//go:build amd64 || arm64

package tracee

import (
	"errors"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// WithAccess calls a function that writes to the code of a stopped process without a tracer. It traces the process
// only if the kernel demands that, because other machines allow the write and forbid ptrace.
func WithAccess(pid int, write func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	user := UserFor(pid)
	if user != (User{}) {
		defer borrow(user)()
	}
	if err := write(); !errors.Is(err, unix.EIO) {
		return err
	}
	if err := user.Seize(pid, 0); err != nil {
		return err
	}
	err := write()
	return errors.Join(err, unix.PtraceDetach(pid)) // the process stays stopped
}

// borrow assumes a user until giveBack. That also restores two settings which the kernel resets with each new identity.
func borrow(user User) (giveBack func()) {
	var parentDeath int32
	_, _, _ = unix.RawSyscall(unix.SYS_PRCTL, unix.PR_GET_PDEATHSIG, uintptr(unsafe.Pointer(&parentDeath)), 0)
	user.Assume()
	return func() {
		User{}.Assume()
		_ = unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(parentDeath), 0, 0, 0) // the values are valid
		_ = unix.Prctl(unix.PR_SET_DUMPABLE, 1, 0, 0, 0)
	}
}
