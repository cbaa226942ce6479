package subprocess

import "syscall"

// Attributes puts a child into a process group of its own, so that Ctrl-C in a terminal does not
// reach the child. The child is killed when the thread that started it ends.
func Attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}
