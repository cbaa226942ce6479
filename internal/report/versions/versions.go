// Package versions names the software and the machine on which a result rests.
package versions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/prose"
)

// Of returns the versions, the machine and the date in one paragraph.
func Of(m results.Machine, started time.Time) string {
	servers := Servers(m)
	if !serverVersion.MatchString(m.Redis) && m.Redis != "" {
		servers = append(servers, "Redis: "+m.Redis)
	}
	all := append([]string{"chaos at commit " + Commit(m)}, servers...)
	if m.Postgres != "" && m.Services[cluster.KindPostgres] == "" {
		all = append(all, "PostgreSQL "+m.Postgres)
	}
	for _, module := range slices.Sorted(maps.Keys(m.Modules)) {
		parts := strings.Split(module, "/")
		all = append(all, parts[min(2, len(parts)-1)]+" "+m.Modules[module])
	}
	return fmt.Sprintf("Versions: %s. Tested on %s, with %s and %d processors.", strings.Join(all, ", "), started.Format(time.DateOnly), m.OS, m.CPUs)
}

// serverVersion matches "Valkey server v=8.0.1", which a program prints, and "valkey 8.0.1", which describes a plain server.
var serverVersion = lazy.Compile(`\b([A-Za-z]+) (?:server v=|v?)(\d+\.\d+\.\d+)`)

// Servers returns the name and version of each lock server.
func Servers(m results.Machine) []string {
	all := slices.Sorted(maps.Values(m.Services))
	for _, found := range serverVersion.FindAllStringSubmatch(m.Redis, -1) {
		all = lists.AppendNew(all, prose.Capital(found[1])+" "+found[2])
	}
	return all
}

// Commit returns the commit of chaos.
func Commit(m results.Machine) string {
	const shown = 10
	commit := cmp.Or(m.Commit[:min(shown, len(m.Commit))], "unknown")
	if m.Dirty {
		commit += " with changes"
	}
	return commit
}
