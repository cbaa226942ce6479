//go:build unix

package results

import "syscall"

// markInUse locks a directory until this process ends, however it ends. Its children do not inherit the lock. A test
// also runs on a file system without locks.
func markInUse(dir string) {
	if fd, err := syscall.Open(dir, syscall.O_RDONLY|syscall.O_CLOEXEC, 0); err == nil {
		_ = syscall.Flock(fd, syscall.LOCK_EX)
	}
}

// IsInUse reports whether the process that created a directory with NewBatch still runs.
func IsInUse(dir string) bool {
	fd, err := syscall.Open(dir, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return false
	}
	defer syscall.Close(fd)
	return syscall.Flock(fd, syscall.LOCK_SH|syscall.LOCK_NB) == syscall.EWOULDBLOCK
}
