package explore

import (
	"context"

	"lockchaos/internal/commands/explore/simulated"
)

// Deviation is one step away from the default schedule.
type Deviation struct {
	Kind  string // such as lose-reply
	Nodes int    // the number of nodes that it hits; 0 if it hits a host
	Cost  int    // 0 for the arrival of a late request, otherwise 1
}

// TwoHolders searches the simulation for the fewest deviations after which the servers have promised a
// built-in lock to two hosts at once. No holder overruns its lease, and one deviation hits at most
// maxNodes nodes. It uses Lock, Settings, Depth and Bubble of the options.
//
// If way is empty, there is none. If proved is false, the search was incomplete and has found nothing.
func TwoHolders(ctx context.Context, o Options, maxNodes int) (way []Deviation, proved bool, err error) {
	r, err := simulated.TwoHolders(ctx, o.Bubble, o.Lock, o.Settings, maxNodes, o.Depth)
	if err != nil {
		return nil, false, err
	}
	found := r.Faults()
	if len(found) == 0 {
		return nil, r.Complete(o.Depth), nil
	}
	for _, d := range found[0].Deviations {
		way = append(way, Deviation{string(d.Kind), d.Nodes.Len(), d.Cost()})
	}
	return way, true, nil
}
