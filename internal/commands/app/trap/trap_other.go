//go:build !linux || !(amd64 || arm64)

package trap

import "os/exec"

// Set does nothing on this system.
func Set(*exec.Cmd, func(Call)) (remove func(), err error) { return func() {}, nil }
