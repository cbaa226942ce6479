//go:build amd64 || arm64

package vclock

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// A blocked thread sleeps only if it waits for the clock, another program, or the caller. A wait for a file ends by
// itself in real time, and the state of the thread does not tell the two apart: it is S on FUSE. So this file lists
// the calls that sleep. Any other call, and a page fault, holds the clock.

// noCall is the number of the call of a thread that is in none.
const noCall = math.MaxUint64

// parseCall reads the number and two arguments from the start of the file syscall.
func parseCall(text []byte) (number uint64, arguments [2]uint64) {
	word, rest, _ := bytes.Cut(text, []byte(" 0x"))
	number, err := strconv.ParseUint(string(word), 10, 64)
	if err != nil {
		return noCall, arguments
	}
	for i := range arguments {
		word, rest, _ = bytes.Cut(rest, []byte(" 0x"))
		arguments[i], _ = strconv.ParseUint(string(word), 16, 64) // the kernel prints six for each call
	}
	return number, arguments
}

// waitsForProgram reports whether only a program or the caller can end a blocked call without a timeout.
func (tr *tracer) waitsForProgram(t *thread, number uint64, arguments [2]uint64) bool {
	switch number {
	case unix.SYS_WAIT4, unix.SYS_WAITID, unix.SYS_RT_SIGSUSPEND, unix.SYS_RESTART_SYSCALL,
		unix.SYS_ACCEPT, unix.SYS_ACCEPT4, unix.SYS_CONNECT,
		unix.SYS_RECVFROM, unix.SYS_RECVMSG, unix.SYS_RECVMMSG, unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG,
		unix.SYS_SEMOP, unix.SYS_MSGRCV, unix.SYS_MSGSND, unix.SYS_MQ_TIMEDRECEIVE, unix.SYS_MQ_TIMEDSEND:
		return true
	case unix.SYS_READ, unix.SYS_READV, unix.SYS_PREADV2, unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITEV2, unix.SYS_SPLICE, unix.SYS_TEE:
		return t.isChannel(uint32(arguments[0]))
	case sysOpen:
		return t.namesPipe(unix.AT_FDCWD, arguments[0])
	case unix.SYS_OPENAT:
		return t.namesPipe(int32(arguments[0]), arguments[1])
	case unix.SYS_FLOCK, unix.SYS_FCNTL:
		return tr.holdsFileLockFor(t.pid)
	}
	return false
}

// readsInput reports whether a call reads a standard input that is known as a channel. Each host has such a thread.
func (t *thread) readsInput(number uint64, arguments [2]uint64) bool {
	if number != unix.SYS_READ || arguments[0] != 0 {
		return false
	}
	t.inputIsChannel = t.inputIsChannel || t.isChannel(0)
	return t.inputIsChannel
}

// isChannel reports whether a descriptor is a pipe, a socket, a terminal or a source of events.
func (t *thread) isChannel(fd uint32) bool {
	path := fmt.Sprintf("/proc/%d/fd/%d", t.id, fd)
	var start [1]byte
	if _, err := unix.Readlink(path, start[:]); err != nil {
		return false
	}
	if start[0] != '/' { // it is on no file system
		return true
	}
	kind := kindOfFile(path)
	return kind == unix.S_IFIFO || kind == unix.S_IFCHR
}

// namesPipe reports whether the path at an address is a named pipe. A runtime may wait there for a debugger for ever.
func (t *thread) namesPipe(folder int32, pathAt uint64) bool {
	path, _, _ := strings.Cut(string(t.read(pathAt, unix.PathMax)), "\x00")
	from := fmt.Sprint("fd/", folder)
	switch {
	case strings.HasPrefix(path, "/"):
		from = "root"
	case folder == unix.AT_FDCWD:
		from = "cwd"
	}
	return kindOfFile(fmt.Sprintf("/proc/%d/%s/%s", t.id, from, path)) == unix.S_IFIFO
}

// kindOfFile returns the type in the mode of a file, or 0 if that is unknown.
func kindOfFile(path string) uint16 {
	var file unix.Statx_t
	_ = unix.Statx(unix.AT_FDCWD, path, unix.AT_STATX_DONT_SYNC, unix.STATX_TYPE, &file)
	return file.Mode & unix.S_IFMT
}

// holdsFileLockFor reports whether a program of this clock has the lock of a file for which a process waits.
func (tr *tracer) holdsFileLockFor(pid int) bool {
	locks, _ := os.ReadFile("/proc/locks") // without it, the wait holds the clock
	holder := 0
	for line := range strings.Lines(string(locks)) { // "1: FLOCK ADVISORY WRITE 17 …", and then "1: -> FLOCK …" for each waiter
		switch words := strings.Fields(line); {
		case len(words) < 6:
		case words[1] != "->":
			holder, _ = strconv.Atoi(words[4])
		case words[5] == strconv.Itoa(pid) && tr.processes[holder] != nil:
			return true
		}
	}
	return false
}
