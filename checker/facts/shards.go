package facts

import (
	"slices"
	"strings"

	"lockchaos/internal/history"
)

// SplitsCluster reports whether a fault cut links between nodes that choose their master without Sentinels, and
// a new master followed it. A standby names itself in the Master event.
func (r *Run) SplitsCluster(f *Fault) bool {
	follows := func(e *history.Event) bool {
		return (e.Text == history.ByCluster || e.Text == e.Node) && e.Seq > f.Start.Seq
	}
	return f.Start != nil && f.Does(history.CutsLinks) && slices.ContainsFunc(r.Masters, follows) &&
		slices.ContainsFunc(f.Targets, func(link string) bool {
			from, _, _ := strings.Cut(link, ">")
			return r.lockNodes[from]
		})
}
