package timeline

import (
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
)

// Key is an interval in which one node stored the key of the lock for a host, as the node
// reported it.
type Key struct {
	Node string `json:"node"`
	Host string `json:"host"`
	Op   int64  `json:"op"` // the number of the acquire
	Interval
	// Full lists the times at which the lease was set or extended.
	Full []time.Duration `json:"full"`
	// Endless is set if the key has no expiry.
	Endless bool `json:"endless,omitempty"`
	// Ended says how the key ended, for example KeyExpired; empty if the history ended first.
	Ended string `json:"ended,omitempty"`
}

// The ends of a key.
const (
	KeyReleased = "released"
	KeyExpired  = "expired"
	KeyTaken    = "taken"   // the key was set again before its TTL was over
	KeyUnknown  = "unknown" // no host removed the key: the node forgot it, or its end was not observed
)

// keys lists the nodes, and the keys that touch the window of t.
func keys(r *facts.Run, t *Timeline) ([]string, []Key) {
	nodes := map[string]bool{}
	for at := range r.ServerLocks {
		nodes[at.Node] = true
	}
	keys := []Key{}
	for _, x := range r.Tenures {
		k := key(r, x)
		if !t.in(k.Interval) {
			continue
		}
		if len(keys) == 2*maxDrawn {
			t.Omitted++
			continue
		}
		k.Full = within(k.Full, t)
		keys = append(keys, k)
	}
	for _, f := range t.Faults { // nodes with a fault get a lane even if they have no lock
		for _, n := range f.Targets {
			if t.in(f.Interval) && !strings.Contains(n, ">") && !r.Hosts[n] && n != LaneResource {
				nodes[n] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(nodes), byNumber), keys
}

func key(r *facts.Run, x *facts.Tenure) Key {
	k := Key{Node: x.Node, Host: x.Host, Interval: Interval{x.Set.T, r.End().T}, Endless: x.Terms[len(x.Terms)-1].Change.Until == 0}
	if len(x.Grants) > 0 {
		k.Op = x.Grants[0].ID()
	}
	for _, e := range x.Terms {
		if e == x.Set || e.Change.Until == 0 || e.Change.Until > e.T { // a restarted server may show an expired lock
			k.Full = append(k.Full, e.T)
		}
	}
	if x.End == nil {
		return k
	}
	k.To = x.End.T
	switch x.End.Change.How {
	case history.ChangeExpire:
		k.Ended = KeyExpired
		k.To = min(k.To, x.LeaseEnd())
	case history.ChangeDelete:
		k.Ended = KeyUnknown
		if !facts.ByNobody(x.End) {
			k.Ended = KeyReleased
		}
	case history.ChangeSet:
		k.Ended = KeyTaken
	default:
		k.Ended = KeyUnknown
	}
	return k
}

// within returns the times that are needed to draw t: the times in the window of t, and the last time
// before the window. full must be sorted.
func within(full []time.Duration, t *Timeline) []time.Duration {
	from := sort.Search(len(full), func(i int) bool { return full[i] > t.From })
	to := sort.Search(len(full), func(i int) bool { return full[i] > t.To })
	return full[max(from-1, 0):max(to, min(1, len(full)))]
}
