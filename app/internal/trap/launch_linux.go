package trap

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Only a process itself can install a filter, and Go runs no code between fork and exec. So the child
// starts as this program, with the path of the real one in a variable.
const (
	variable  = "LOCKCHAOS_TRAP"
	controlFD = 3
)

func init() {
	path := os.Getenv(variable)
	if path == "" {
		return
	}
	runtime.LockOSThread()    // the filter belongs to the thread
	_ = os.Unsetenv(variable) // the name is valid
	syscall.CloseOnExec(controlFD)
	if listener, ok := install(filter()); ok { // otherwise the command runs unobserved
		_ = unix.Sendmsg(controlFD, []byte{0}, unix.UnixRights(listener), nil, 0) // the parent may be gone
	}
	fmt.Fprintf(os.Stderr, "cannot start %s: %v\n", path, syscall.Exec(path, os.Args, os.Environ()))
	os.Exit(127)
}

func install(code []unix.SockFilter) (listener int, ok bool) {
	if len(code) == 0 {
		return 0, false
	}
	program := &unix.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	try := func() (uintptr, syscall.Errno) {
		fd, _, errno := unix.RawSyscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_NEW_LISTENER, uintptr(unsafe.Pointer(program)))
		return fd, errno
	}
	fd, errno := try()
	if errno == unix.EACCES && unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == nil { // all users but root must give up setuid
		fd, errno = try()
	}
	return int(fd), errno == 0
}

// filter returns the BPF program that reports the calls of the rules.
func filter() []unix.SockFilter {
	const numberAt, archAt, argumentsAt = 0, 4, 16 // in struct seccomp_data
	arch, known := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]
	if !known {
		return nil
	}
	load := func(at uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: at}
	}
	unless := func(test uint16, value uint32, skip uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | test, K: value, Jf: skip}
	}
	allow := unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW}
	code := []unix.SockFilter{load(archAt), {Code: unix.BPF_JMP | unix.BPF_JEQ, K: arch, Jt: 1}, allow}
	for _, r := range rules() {
		code = append(code, load(numberAt), unless(unix.BPF_JEQ, r.number, 3),
			load(argumentsAt+8*r.argument), unless(r.test, r.value, 1),
			unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF})
	}
	return append(code, allow)
}
