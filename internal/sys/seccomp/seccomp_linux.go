//go:build amd64 || arm64

package seccomp

import (
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Rule selects a system call by its number, and by a BPF test of the lower half of one argument.
type Rule struct {
	Number, Argument uint32
	Test             uint16
	Value            uint32
	UpperHalf        bool // the test reads the upper half instead
	Not              bool // it selects the calls that fail the test
}

// Always selects each call with this number.
func Always(number uint32) Rule { return Rule{Number: number, Test: unix.BPF_JGE} }

// Foreign says what happens to the calls of another architecture, whose numbers mean something else.
type Foreign uint32

// The values of Foreign.
const (
	AllowForeign Foreign = unix.SECCOMP_RET_ALLOW
	StopForeign  Foreign = unix.SECCOMP_RET_TRACE | ForeignMessage
)

// ForeignMessage is the event message of a stop for StopForeign. The kernel's own are 1 and 2.
const ForeignMessage = 3

// Install sets the filter for this thread, its programs and its descendants. The thread must have a
// tracer, or each selected call fails.
func Install(rules []Rule, foreign Foreign) error {
	code := compile(rules, foreign)
	program := &unix.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	try := func() syscall.Errno {
		_, _, errno := unix.RawSyscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(program)))
		return errno
	}
	errno := try()
	if errno == unix.EACCES { // all users but root must give up setuid
		_ = unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
		errno = try()
	}
	if errno != 0 {
		return errno
	}
	return nil
}

func compile(rules []Rule, foreign Foreign) []unix.SockFilter {
	const numberAt, archAt, argumentsAt = 0, 4, 16 // in struct seccomp_data
	const x32 = 0x40000000                         // this bit of the number selects the 32-bit calls of amd64
	arch := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]
	load := func(at uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: at}
	}
	unless := func(test uint16, value uint32, skip uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | test, K: value, Jf: skip}
	}
	end := func(action uint32) unix.SockFilter { return unix.SockFilter{Code: unix.BPF_RET, K: action} }
	code := []unix.SockFilter{load(archAt), unless(unix.BPF_JEQ, arch, 2), load(numberAt), unless(unix.BPF_JSET, x32, 1), end(uint32(foreign))}
	for _, r := range rules {
		at := argumentsAt + 8*r.Argument
		if r.UpperHalf {
			at += 4
		}
		test := unless(r.Test, r.Value, 1)
		if r.Not {
			test.Jt, test.Jf = test.Jf, test.Jt
		}
		code = append(code, load(numberAt), unless(unix.BPF_JEQ, r.Number, 3), load(at), test, end(unix.SECCOMP_RET_TRACE))
	}
	return append(code, end(unix.SECCOMP_RET_ALLOW))
}
