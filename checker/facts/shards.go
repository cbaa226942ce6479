package facts

import (
	"slices"
	"strings"

	"lockchaos/history"
)

// SplitsCluster reports whether a fault cut links between the nodes of a Redis Cluster, and a new
// master followed it.
func (r *Run) SplitsCluster(f *Fault) bool {
	return f.Start != nil && f.Does(history.CutsLinks) &&
		slices.ContainsFunc(r.Masters, func(e *history.Event) bool { return e.Text == history.ByCluster && e.Seq > f.Start.Seq }) &&
		slices.ContainsFunc(f.Targets, func(link string) bool {
			from, _, _ := strings.Cut(link, ">")
			return r.lockNodes[from]
		})
}
