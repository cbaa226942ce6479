// Package election follows the candidates of a leader election through a history, and finds the broken rules. The
// search reads a history with it while that grows, and the checker when it is complete.
package election

import (
	"slices"
	"time"

	"lockchaos/internal/history"
)

// The codes of the notes in the history of an election. Saved runs have them, so do not change them.
const (
	Begins    = "election"  // Value is the round, see Bound
	Campaigns = "campaigns" // Host starts its campaign
	Leads     = "leads"
	Follows   = "follows"
	Stops     = "stops"      // its program calls stop
	Stopped   = "stopped"    // that call has returned
	StopFails = "stop-fails" // it has ended with an error
	Ended     = "ended"      // its campaign has ended by itself
	Disturbed = "disturbed"  // a fault may have cost Host its lease
	Awaits    = "awaits"     // Host still waits for a reply that a fault holds back
	Overdue   = "overdue"    // a bound has passed
	// Abdicates says that Host has stepped down without any fault. Value is the time that its lease had left.
	Abdicates = "abdicates"
	// Intrudes says that a command of Host has changed data while another candidate led. Value is the place of the
	// command among the steps. Text is history.Change.How, if the server's log shows a change of the key.
	Intrudes = "intrudes"
)

// Is reports whether a history is that of an election.
func Is(h *history.History) bool {
	return len(h.Events) > 0 && h.Events[0].Can != nil && h.Events[0].Can.Election
}

// IsShown reports whether an event is a note whose text belongs into a trace.
func IsShown(e *history.Event) bool {
	shown := []string{Campaigns, Leads, Follows, Stops, Stopped, StopFails, Ended, Awaits, Overdue}
	return e.Kind == history.Note && e.Text != "" && slices.Contains(shown, e.Code)
}

// Bound returns the time after which a state counts as endless. A round is the time in which a follower replaces a
// dead leader. The fixed part covers timeouts and pauses after errors, which do not follow the lease.
func Bound(round time.Duration) time.Duration { return 6*round + 2*time.Minute }
