// Package trap shows the effects of a command that pass no proxy: changes of files, and
// connections. Its user may delay each of them. It works on Linux, through a seccomp filter and
// ptrace. A seccomp notification would be simpler, but a signal makes its call fail with EINTR.
package trap

import "net/netip"

// Kind is the purpose of a system call.
type Kind int

const (
	// Write opens a file for writing, or changes a file or a directory. A rename is a Write for each name.
	Write Kind = iota
	// Lock asks for a lock on a file, as each transaction of SQLite does.
	Lock
	Connect
	ConnectUnix
)

// Call is a system call that has not happened yet.
type Call struct {
	Kind Kind
	Path string         // absolute; empty for Connect
	Addr netip.AddrPort // only for Connect
	// Inside means that the process is inside a section that a file lock protects.
	Inside bool
}
