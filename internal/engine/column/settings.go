package column

import (
	"slices"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
)

// Settings apply to each column that does not replace them. A zero Persistence or DownAfter was not given.
// Without a Persistence, a stock column has none, and any other Redis has everysec.
type Settings struct {
	TTL time.Duration
	// IsOurTTL is set for a short lease that we chose. Only then may a client get shorter timeouts than its defaults.
	IsOurTTL    bool
	Persistence string
	DownAfter   time.Duration
	// OurDownAfter is a time that we chose. It replaces DownAfter, except in a column with Theirs.
	OurDownAfter time.Duration
	// Cores are those of a worker, or 0 for the default.
	Cores int
}

// MaxTime is the longest lease, down-after and delay of a restart.
const MaxTime = 10 * time.Minute

var persistences = []string{cluster.PersistNone, cluster.PersistSnapshots, cluster.PersistEverySec, cluster.PersistAlways}

// Check returns an input.BadValue for the flag persistence or down-after. The caller checks the TTL.
func (s Settings) Check() error {
	if s.Persistence != "" && !slices.Contains(persistences, s.Persistence) {
		return input.BadValue("persistence", "%q%s", s.Persistence, nearest.Instead(s.Persistence, persistences))
	}
	isOutOfRange := s.DownAfter < cluster.DefaultDownAfter || s.DownAfter > MaxTime
	if s.DownAfter != 0 && isOutOfRange {
		return input.BadValue("down-after", "%s: expected %s to %s", s.DownAfter, cluster.DefaultDownAfter, MaxTime)
	}
	return nil
}
