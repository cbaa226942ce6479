package report

import (
	"slices"
	"strings"

	"lockchaos/internal/report/versions"
	"lockchaos/internal/text/lists"
)

// serversOf returns the name and version of each server of a run.
func serversOf(t *RunSummary) (all []string) {
	if t.Manifest == nil || t.World == "sim" {
		return nil
	}
	return versions.Servers(t.Manifest.Machine)
}

// serverLine returns a line that names the real servers of the runs, or "".
func (d *Digest) serverLine() string {
	var all []string
	for _, t := range d.Runs {
		all = lists.AppendNew(all, serversOf(t)...)
	}
	if slices.Sort(all); len(all) == 0 {
		return ""
	}
	return "servers: " + strings.Join(all, ", ")
}
