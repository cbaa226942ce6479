package deployment

import (
	"slices"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
)

// MaxTime is the longest lease, down-after and delay of a restart.
const MaxTime = 10 * time.Minute

var persistences = []string{cluster.PersistNone, cluster.PersistSnapshots, cluster.PersistEverySec, cluster.PersistAlways}

// Check returns an input.BadValue for the flag persistence or down-after. The caller checks the TTL.
func Check(s experiment.Servers) error {
	if mode := s.Persistence.Value; mode != "" && !slices.Contains(persistences, mode) {
		return input.BadValue("persistence", "%q%s", mode, nearest.Instead(mode, persistences))
	}
	if d := s.DownAfter.Value; s.DownAfter.Given && (d < cluster.DefaultDownAfter || d > MaxTime) {
		return input.BadValue("down-after", "%s: expected %s to %s", d, cluster.DefaultDownAfter, MaxTime)
	}
	return nil
}
