// Package toolchain installs a library and builds its host with the user's Maven, npm, pip or Go. No
// command passes through a shell.
package toolchain

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"lockchaos/internal/sys/subprocess"
)

// Package is a package at an exact version.
type Package struct{ Name, Version string }

// Project is a host with its packages. The first package is the library.
type Project struct {
	Main     string // the file of the host
	Form     string // its argument
	Packages []Package
}

// Toolchain is the package manager of one ecosystem.
type Toolchain struct {
	Name string
	Kit  string // of chaos init
	// BuildFiles returns the files that name the packages.
	BuildFiles func(Project) map[string][]byte
	// Install works in a folder with the sources and the build files. It returns the command that runs
	// the host in this folder.
	Install func(context.Context, Folder, Project) ([]string, error)
	// ByHand returns two lines for the user's shell: one builds the host in dir, and one runs it.
	ByHand func(p Project, dir string) (build, run string)

	runtime []string // a command that prints what runs the host, with its version
	tools   []tool   // the runtime comes first, because an installed host needs nothing else
}

// tool is a program that an installation needs.
type tool struct {
	name, get string
	probe     []string // a command that fails if the tool is missing
}

// For returns the toolchain of an ecosystem of the OSV schema.
func For(ecosystem string) Toolchain {
	return map[string]Toolchain{"Maven": maven, "npm": npm, "PyPI": pip, "Go": golang}[ecosystem]
}

// Runtime returns a text that changes with the user's Java, Node.js, Python or Go. It is "" if that is missing.
func (t Toolchain) Runtime(ctx context.Context) string {
	text, err := Folder{}.run(ctx, t.runtime...)
	return text + outputOf(err) // one that refuses the question, such as Java 8, is not the one that built the host
}

// Check returns an error if a tool is missing.
func (t Toolchain) Check(ctx context.Context) error {
	for _, needed := range t.tools {
		_, err := exec.LookPath(needed.probe[0])
		if err == nil && len(needed.probe) > 1 {
			_, err = Folder{}.run(ctx, needed.probe...)
		}
		if err != nil {
			return fmt.Errorf("it needs %s (%s): %w", needed.name, needed.get, err)
		}
	}
	return nil
}

// Folder is the place of an installation.
type Folder struct {
	Path string
	Log  io.Writer
	env  []string
}

// command prepares a child whose whole process group ends with the context.
func (f Folder) command(ctx context.Context, words ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Dir, cmd.Env, cmd.SysProcAttr = f.Path, append(os.Environ(), f.env...), subprocess.Attributes()
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second
	return cmd
}

// tryHost starts a host without any request, so that it loads its library and ends.
func (f Folder) tryHost(ctx context.Context, command []string, p Project) error {
	_, err := f.run(ctx, append(slices.Clone(command), p.Form)...)
	return err
}

// run returns the standard output of a command. Its error has the cause that the tool has printed.
func (f Folder) run(ctx context.Context, words ...string) (string, error) {
	runtime.LockOSThread() // the child ends with the thread that started it
	defer runtime.UnlockOSThread()
	var stdout, stderr bytes.Buffer
	cmd := f.command(ctx, words...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	switch {
	case ctx.Err() != nil:
		return "", context.Cause(ctx)
	case err != nil:
		return "", &failure{words[0], stderr.String() + stdout.String(), err}
	}
	return strings.TrimSpace(stdout.String()), nil
}
