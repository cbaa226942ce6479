package checker

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/internal/history"
	"lockchaos/internal/history/tolerance"
)

// This file says whether a run that aims its faults at the first hold of w1 has met that moment.

// The holder that the faults aim at, and its rival.
const firstHolder, firstRival = "w1", "w2"

// firstHold describes the first hold of w1.
type firstHold struct {
	Nodes      int  // how many nodes had the lock of w1 when a rival asked
	Contended  bool // a rival asked for the lock meanwhile
	ToldInTime bool // w1 had no deadline of its own, and a rival got the lock: only a timely notice can stop w1
	Refused    bool // w1 had asked in vain before w2 asked

	// HasTokens is set if any grant had a fencing token.
	HasTokens bool
	// Moved counts the acquires that a master of a cluster has turned away, if nobody ever got the lock.
	Moved int
}

// firstHoldIn also reads a history that proves nothing else. held lasts from the grant to the release.
func firstHoldIn(h *history.History) (m firstHold, held facts.Period) {
	held.From, held.To = m.follow(h.Events)
	m.HasTokens = slices.ContainsFunc(h.Events, func(e history.Event) bool { return isGrant(e) && e.Token > 0 })
	if slices.ContainsFunc(h.Events, isGrant) {
		return m, held
	}
	for _, e := range h.Events {
		if e.Do == history.Acquire && strings.Contains(e.Text, "MOVED ") { // the error code of Redis
			m.Moved++
		}
	}
	return m, held
}

// follow reads the events up to the first release of w1, and returns the time of its hold.
func (m *firstHold) follow(events []history.Event) (from, to time.Duration) {
	var nodes []string
	var first *history.Event // the first acquire of w1
	var holds, endless, failed, asked bool
	for _, e := range events {
		own, asks := e.Host == firstHolder, e.Kind == history.Call && e.Do == history.Acquire
		to = e.T
		switch {
		case own && e.Kind == history.Call && e.Do == history.Release:
			return from, to
		case own && isGrant(e):
			holds, endless, from = true, e.Validity == 0, e.T
		case isGrant(e):
			m.ToldInTime = endless
		case own && asks:
			first = cmp.Or(first, &e)
		case own && e.Do == history.Acquire:
			failed = true
		case own && e.Kind == history.Record && e.Change.How == history.ChangeSet && !m.Contended && !slices.Contains(nodes, e.Node):
			nodes = append(nodes, e.Node)
			m.Nodes = len(nodes)
		case asks && e.Host == firstRival && !asked:
			asked, m.Refused = true, !holds && (failed || first != nil && e.T-first.T > tolerance.Retrying)
		}
		m.Contended = m.Contended || holds && asks && !own
	}
	return from, to
}

func isGrant(e history.Event) bool {
	return e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK
}
