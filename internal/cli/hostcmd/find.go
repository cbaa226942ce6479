// Package hostcmd gets the command of a host ready: it finds it, asks for consent, and installs its library.
package hostcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/program"
	"lockchaos/internal/text/redact"
)

// scripts lists the endings of files that need an interpreter.
var scripts = []string{".py", ".js", ".cjs", ".mjs", ".ts", ".php", ".rb", ".sh", ".jar"}

// Check checks that the program of a host exists, and also the script that it runs.
func Check(command []string) error {
	err := Find(command)
	if err != nil && strings.Contains(command[0], "==") {
		return fmt.Errorf("%w. For a library, write %s", err, strings.Replace(command[0], "==", "@", 1))
	}
	if missing, ok := errors.AsType[*fs.PathError](err); ok && missing.Path != command[0] {
		return fmt.Errorf("%w. To begin with a working example, run %s init %s", err, program.Name(), kitFor(missing.Path))
	}
	return err
}

// Find checks that the program of a host and its script exist. Unlike Check, it adds no advice.
func Find(command []string) error {
	if len(command) == 0 || command[0] == cluster.Self {
		return nil
	}
	if slices.ContainsFunc(command, func(word string) bool { return strings.HasSuffix(word, redact.Mark) }) {
		return fmt.Errorf("cannot start your adapter: its command lacks a value. Write that in place of %s", redact.Mark)
	}
	if _, err := exec.LookPath(command[0]); err != nil {
		return fmt.Errorf("cannot start your adapter: %w", err)
	}
	if script := failure.Script(command); slices.Contains(scripts, filepath.Ext(script)) {
		if _, err := os.Stat(script); err != nil {
			return fmt.Errorf("cannot start your adapter: %w", err)
		}
	}
	return nil
}

// FitsHere reports whether the working folder has the program of a host, and each word that looks like a script. Such a
// word may be any value, so the answer only helps to choose between two folders.
func FitsHere(command []string) bool {
	return Find(command) == nil && !slices.ContainsFunc(command[min(1, len(command)):], func(word string) bool {
		return !input.Exists(word) && !strings.HasPrefix(word, "-") && !strings.Contains(word, " ") && slices.Contains(scripts, filepath.Ext(word))
	})
}

// kitFor returns the kit in the language of a script, or else that for Python.
func kitFor(script string) string {
	switch filepath.Ext(script) {
	case ".js", ".cjs", ".mjs", ".ts":
		return "node"
	case ".php":
		return "php"
	case ".jar":
		return "java"
	}
	return "python"
}

// Install installs the library that the command of a host needs, if it needs one.
func Install(ctx context.Context, command []string) error {
	library, err := libraries.OfCommand(command)
	if library == nil {
		return err
	}
	return library.Install(ctx, clean.NewScreen(os.Stderr))
}

// InstallAll installs the libraries of the scenarios before the first run, whose time is limited.
func InstallAll(ctx context.Context, all []*scenario.Scenario) error {
	var done [][]string
	for _, s := range all {
		if slices.ContainsFunc(done, func(command []string) bool { return slices.Equal(command, s.Lock.Command) }) {
			continue
		}
		done = append(done, s.Lock.Command)
		err := Install(ctx, s.Lock.Command)
		if err != nil && ctx.Err() != nil {
			return exit.Harness(context.Cause(ctx))
		}
		if err != nil {
			return exit.Usage(err)
		}
	}
	return nil
}

func CheckTyped(ctx context.Context, command []string) error {
	if err := Check(command); err != nil {
		return err
	}
	return Origin{}.Admit(ctx, command)
}

// PrepareTyped checks, admits and installs a host that the user has named.
func PrepareTyped(ctx context.Context, command []string) error {
	if err := CheckTyped(ctx, command); err != nil {
		return err
	}
	if err := checkExample(command); err != nil {
		return err
	}
	return Install(ctx, command)
}

// checkExample checks that this machine has the packages of an example host, because chaos does not install them.
func checkExample(command []string) error {
	for _, h := range kits.All() {
		if !slices.Equal(h.Command(), command) || h.Installed() {
			continue
		}
		err := fmt.Errorf("the lock %s is not installed: run %s", h.Name, h.Get)
		for _, l := range libraries.Installable() {
			if l.Name == h.Name {
				return fmt.Errorf("%w\nOr name a version, and chaos installs it: --lock %s@%s", err, l.Name, l.Version)
			}
		}
		return err
	}
	return nil
}

// Place runs the schedules of a search in workers of this program, or on new servers.
func Place(ctx context.Context) explore.Place {
	return explore.Place{Worker: []string{"explore"}, CheckHost: func(command []string) error { return PrepareTyped(ctx, command) }}
}
