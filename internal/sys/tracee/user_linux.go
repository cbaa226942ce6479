//go:build amd64 || arm64

package tracee

import (
	"fmt"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// User is the identity that a thread needs to trace a process, or to use its files in /proc. The zero value is our own.
//
// Root without CAP_SYS_PTRACE, as in a container, may trace only its own user, and PostgreSQL runs as another. But
// one thread of root may take the ids of that user. The caller of each method must be locked to its thread.
type User struct{ uid, gid uintptr }

var isLimitedRoot = sync.OnceValue(func() bool {
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	return err == nil && os.Geteuid() == 0 && sets[0].Effective&(1<<unix.CAP_SYS_PTRACE) == 0
})

// UserFor returns the identity that a process needs.
func UserFor(pid int) User {
	var folder unix.Stat_t
	if !isLimitedRoot() || unix.Stat(fmt.Sprint("/proc/", pid), &folder) != nil || folder.Uid == 0 {
		return User{}
	}
	return User{uintptr(folder.Uid), uintptr(folder.Gid)}
}

// Assume lets this thread use files as the user. If the kernel refuses that, the next use of a file reports it.
func (u User) Assume() {
	if u == (User{}) {
		u = User{uintptr(os.Geteuid()), uintptr(os.Getegid())}
	}
	_, _, _ = unix.RawSyscall(unix.SYS_SETFSGID, u.gid, 0, 0)
	_, _, _ = unix.RawSyscall(unix.SYS_SETFSUID, u.uid, 0, 0)
}

// Seize makes this thread the tracer of a process. The thread must have assumed the user.
func (u User) Seize(pid int, options uintptr) error {
	if u != (User{}) {
		own := User{uintptr(os.Getuid()), uintptr(os.Getgid())}
		u.setRealIDs()
		defer u.Assume() // setRealIDs undoes it
		defer own.setRealIDs()
	}
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, unix.PTRACE_SEIZE, uintptr(pid), 0, options, 0, 0)
	if errno != 0 {
		return errno
	}
	return nil
}

// setRealIDs makes raw calls, because Go's own would change all threads.
func (u User) setRealIDs() {
	const keep = ^uintptr(0)
	_, _, _ = unix.RawSyscall(unix.SYS_SETRESGID, u.gid, keep, keep)
	_, _, _ = unix.RawSyscall(unix.SYS_SETRESUID, u.uid, keep, keep)
}
