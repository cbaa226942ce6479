package report

import (
	"regexp"
	"strings"

	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/program"
)

// nextStep returns the last line of a brief report, or "".
func (d *Digest) nextStep() string {
	advise := program.OutsideContainers() + " advise says what protects your data\n"
	switch explore := d.ExploreCommand(); {
	case explore != "":
		return "next: " + explore + " looks for bugs that no scenario names\n"
	case len(d.Questions) < 2:
		return ""
	case d.selfTest():
		return "next: " + program.OutsideContainers() + " init python starts a test of your own lock, and " + advise
	}
	return "next: " + advise
}

// nodesPrefix matches a quoted lock that begins with its nodes, for which explore has a flag.
var nodesPrefix = regexp.MustCompile(`^'nodes=(\d) (.*)`)

// ExploreCommand returns the command that searches the schedules of the lock of --lock. It returns "" if
// there is no single such lock on independent Redis nodes.
func (d *Digest) ExploreCommand() string {
	var quoted []string
	for _, t := range d.Runs {
		if _, lock, ok := strings.Cut(t.Repeat, " --lock "); ok && t.Lock != "" {
			if !strings.HasSuffix(strings.TrimSuffix(t.topology(), "s"), " node") {
				return ""
			}
			quoted = appendNew(quoted, lock)
		}
	}
	if len(quoted) != 1 {
		return ""
	}
	return program.OutsideContainers() + " explore --lock " + clean.Line(nodesPrefix.ReplaceAllString(quoted[0], "'$2 --nodes $1"), maxWords)
}
