package report

import (
	"strconv"

	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/program"
)

// nextStep says what to run next, or returns "".
func (d *Digest) nextStep() string {
	advise := "`" + program.OutsideContainers() + " advise` says what protects your data"
	switch explore := d.exploreCommand(); {
	case explore != "":
		return "`" + explore + "` looks for bugs that no scenario names"
	case len(d.Questions) < 2:
		return ""
	case d.selfTest():
		return "`" + program.OutsideContainers() + " init python` starts a test of your own lock, and " + advise
	}
	return advise
}

// exploreCommand returns the command that searches the schedules of the lock of --lock. It returns "" if
// there is no single such lock on independent Redis nodes.
func (d *Digest) exploreCommand() string {
	var texts []string
	for _, t := range d.Runs {
		if t.Lock != "" {
			if _, err := strconv.Atoi(t.layout()); err != nil { // only independent nodes are a number
				return ""
			}
			texts = lists.AppendNew(texts, t.Lock)
		}
	}
	if len(texts) != 1 {
		return ""
	}
	return program.OutsideContainers() + " explore --lock " + clean.Line(program.Quote(texts[0]), maxWords)
}
