package cluster

import (
	"errors"
	"slices"
	"syscall"
)

// IsShortage reports whether an error says that this machine had too few files, memory or ports. Such an
// error proves nothing about the lock.
func IsShortage(err error) bool {
	return slices.ContainsFunc([]syscall.Errno{syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM, syscall.ENOBUFS, syscall.EADDRNOTAVAIL},
		func(e syscall.Errno) bool { return errors.Is(err, e) })
}
