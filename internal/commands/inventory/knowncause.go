package inventory

import (
	"strings"

	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/results"
)

// KnownCause returns the bug of the record that a search shows under the name of a bug or a cause, or nil. command is
// that of the host, which names library, version and form. The search has the usual number of nodes.
func KnownCause(command []string, cause string) *results.KnownBug {
	return knownCause(command, cause, 0)
}

// KnownCauseOn returns KnownCause for a search on a number of nodes. 0 stands for the usual one, which is odd.
func KnownCauseOn(nodes int) func(command []string, cause string) *results.KnownBug {
	return func(command []string, cause string) *results.KnownBug { return knownCause(command, cause, nodes) }
}

func knownCause(command []string, cause string, nodes int) *results.KnownBug {
	for _, b := range bugs.OfHost(command, nodes, bugs.Unchecked) {
		if !b.HasName(cause) {
			continue
		}
		_, version, _ := strings.Cut(command[2], "@")
		known := knownbug.Entry(b)
		known.Remedy, known.Option = b.Remedy(version), b.Option
		return known
	}
	return nil
}

// KnownFinding returns the bug of the record that shows as a kind of finding on a built-in lock, or nil.
func KnownFinding(lock, finding string) *results.KnownBug {
	return knownbug.OfFinding(lock, finding)
}
