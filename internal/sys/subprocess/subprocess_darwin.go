package subprocess

import "syscall"

// Attributes puts a child into a process group of its own, so that Ctrl-C in a terminal does not
// reach the child. macOS cannot kill a child together with its parent.
func Attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
