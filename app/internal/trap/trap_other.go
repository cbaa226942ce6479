//go:build !linux

package trap

import "os/exec"

// Set does nothing on this system.
func Set(*exec.Cmd, func(Call)) (remove func(), err error) { return func() {}, nil }
