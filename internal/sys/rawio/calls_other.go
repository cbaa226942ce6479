//go:build !linux || race

package rawio

import "syscall"

// withoutBlocking leaves all calls to the plain stream. The race detector learns from those that a read follows a write.
func withoutBlocking(any) syscall.RawConn { return nil }

func read(uintptr, []byte) (int, syscall.Errno)  { return 0, syscall.ENOSYS }
func write(uintptr, []byte) (int, syscall.Errno) { return 0, syscall.ENOSYS }

func readNow(fd uintptr, b []byte) (int, error) { return syscall.Read(int(fd), b) }
