// Package spare lends simulated runs the room for their events. Growing it for each run would take a twentieth of
// their time. A sync.Pool would lose the room during a long run.
package spare

import "lockchaos/internal/history"

const mostRuns = 1024

var rooms = make(chan []history.Event, mostRuns)

// History returns an empty history.
func History() *history.History {
	select {
	case room := <-rooms:
		return &history.History{Events: room}
	default:
		return new(history.History)
	}
}

// Return takes back a history that nothing uses any more. After a standstill, its run may still use it.
func Return(h *history.History) {
	select {
	case rooms <- h.Events[:0]:
	default:
	}
}
