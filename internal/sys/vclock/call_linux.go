//go:build amd64 || arm64

package vclock

import (
	"debug/elf"
	"unsafe"

	"golang.org/x/sys/unix"
)

// call is the registers of a stopped thread, by their role in a system call.
type call struct {
	number      uint64
	arguments   [6]uint64 // at the exit, the first may be lost
	result      int64     // only at the exit
	next, stack uint64    // the addresses of the next instruction and of the stack
	raw         unix.PtraceRegs
}

func (t *thread) registers() (c call, alive bool) {
	var raw unix.PtraceRegs
	alive = transfer(t, unix.PTRACE_GETREGSET, elf.NT_PRSTATUS, &raw)
	return callOf(raw), alive
}

func (t *thread) setRegisters(raw unix.PtraceRegs) {
	transfer(t, unix.PTRACE_SETREGSET, elf.NT_PRSTATUS, &raw)
}

// transfer reads or writes a set of registers.
func transfer[Set any](t *thread, request uintptr, kind elf.NType, set *Set) (alive bool) {
	at := unix.Iovec{Base: (*byte)(unsafe.Pointer(set)), Len: uint64(unsafe.Sizeof(*set))}
	_, _, errno := unix.RawSyscall6(unix.SYS_PTRACE, request, uintptr(t.id), uintptr(kind), uintptr(unsafe.Pointer(&at)), 0, 0)
	return errno == 0
}

// message returns the value that belongs to a stop, or 0 if the thread was killed.
func (t *thread) message() (value uint64) {
	_, _, _ = unix.RawSyscall6(unix.SYS_PTRACE, unix.PTRACE_GETEVENTMSG, uintptr(t.id), 0, uintptr(unsafe.Pointer(&value)), 0, 0)
	return value
}
