package show

import (
	"fmt"
	"io"
	"os"
	"strings"

	"lockchaos/internal/commands/explore"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/libraries/bugs"
)

// KnownBugs prints what our list has for the library of a host. It prints nothing for any other host.
func KnownBugs(w io.Writer, command []string, nodes int) {
	all := bugs.OfHost(command, nodes, bugs.Inferred)
	if len(all) == 0 {
		return
	}
	host, _ := libraries.OfCommand(command) // only a library has known bugs
	fmt.Fprintf(w, "Known bugs of %s %s (the search has not started yet):\n", host.Library().Name, host.Version())
	for _, b := range all {
		line := b.FullName() + ": " + strings.TrimSuffix(b.Summary, ".")
		if b.Condition != "" {
			line += ", only if " + b.Condition
		}
		if b.IsLimit() {
			line += " (a documented limit)"
		}
		fmt.Fprintf(w, "  %s.\n", line)
	}
	fmt.Fprintln(w)
}

// ConfirmedBug prints the one bug of a search that goes on.
func ConfirmedBug(w io.Writer, found *explore.Result) error {
	dir, err := os.MkdirTemp("", "lockchaos-bug-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if _, err := found.SaveIn(dir, ReplayCommandOf); err != nil {
		return err
	}
	d, err := Digest([]string{dir})
	if err != nil {
		return err
	}
	err = RenderingOf("terminal").view(w).Confirmed(w, d)
	fmt.Fprintln(w)
	return err
}
