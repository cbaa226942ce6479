package inventory

import (
	"strings"

	"lockchaos/internal/engine/libraries/bugs"
	"lockchaos/internal/engine/libraries/knownbug"
	"lockchaos/internal/engine/results"
)

// KnownCauseOn returns a function that finds the bug of the record that a search shows under the name of a bug or a
// cause, or nil. command is that of the host, which names library, version and form. 0 nodes stand for the usual
// number, which is odd.
func KnownCauseOn(nodes int) func(command []string, cause string) *results.KnownBug {
	return func(command []string, cause string) *results.KnownBug {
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
}
