//go:build !js

package kits

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"lockchaos/examples/hosts"
)

// Start replaces this process by the host. The first process writes the files of the host into dir
// and builds the host. Other processes wait until the host is built.
func (h Host) Start(dir string) error {
	ready := filepath.Join(dir, "host-"+h.Name)
	first, err := os.Create(ready + ".lock")
	if err != nil {
		return err
	}
	defer first.Close()
	if err := syscall.Flock(int(first.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	if _, err := os.Stat(ready); err != nil {
		if err := h.prepare(dir, ready); err != nil {
			return err
		}
	}
	program, err := exec.LookPath(h.command[0])
	if err != nil {
		return fmt.Errorf("%w: install it with %s", err, h.Get)
	}
	if err := os.Chdir(ready); err != nil {
		return err
	}
	return syscall.Exec(program, h.command, os.Environ())
}

func (h Host) prepare(dir, ready string) error {
	temporary, err := os.MkdirTemp(dir, "host-")
	if err != nil {
		return err
	}
	if err := os.CopyFS(temporary, hosts.Adapters); err != nil {
		return err
	}
	if h.build != nil {
		cmd := exec.Command(h.build[0], h.build[1:]...)
		cmd.Dir = temporary
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("cannot build the adapter for %s: %w: %s: install its tools with %s", h.Name, err, out, h.Get)
		}
	}
	return os.Rename(temporary, ready) // if this process is killed earlier, the next one starts again
}

// Installed reports whether the library and its language are installed.
func (h Host) Installed() bool { return exec.Command(h.check[0], h.check[1:]...).Run() == nil }
