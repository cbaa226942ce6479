package report

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// serverVersion matches "Valkey server v=8.0.1", which a program prints, and "valkey 8.0.1", which
// describes a plain server.
var serverVersion = regexp.MustCompile(`\b([A-Za-z]+) (?:server v=|v?)(\d+\.\d+\.\d+)`)

// serversOf returns the name and version of each server of a run.
func serversOf(t *RunSummary) (all []string) {
	if t.Manifest == nil || t.World == "sim" {
		return nil
	}
	all = slices.Sorted(maps.Values(t.Manifest.Machine.Services))
	for _, m := range serverVersion.FindAllStringSubmatch(t.Manifest.Machine.Redis, -1) {
		all = appendNew(all, strings.ToUpper(m[1][:1])+m[1][1:]+" "+m[2])
	}
	return all
}

// serverLine returns a line that names the real servers of the runs, or "".
func (d *Digest) serverLine() string {
	var all []string
	for _, t := range d.Runs {
		all = appendNew(all, serversOf(t)...)
	}
	if slices.Sort(all); len(all) == 0 {
		return ""
	}
	return "servers: " + strings.Join(all, ", ") + "\n"
}
