// Package effect says what one command has done to the lock. It reads the record of the server that has answered the
// command. Without a record, only the reply can show that the command has changed nothing.
package effect

import (
	"time"

	"lockchaos/internal/history"
)

// Kind is what a command has done.
type Kind int

// The kinds.
const (
	Nothing Kind = iota
	Took         // it has written an owner, into a free key or over another
	Extended
	Shortened // it has moved the end of the lease closer, or has given the lease its first end
	Removed
	Unknown // it may have changed something
)

// Command is what the search knows of a command that a client has sent.
type Command struct {
	Node        string
	After, UpTo int64 // the events that came while it ran
	RanAt       time.Duration
	// MayHaveChanged is false for a read, for a command that did not run, and if the reply rules out a change.
	MayHaveChanged bool
}

// Effect is the result of a command.
type Effect struct {
	Kind Kind
	// Change is its last record. It is nil for Nothing and Unknown.
	Change *history.Event
	// Met is the last record of the lock that it has found. It is nil if that was free or unknown.
	Met *history.Event
}

// SetsLease reports whether the command is known to have set the end of a lease, or its lack.
func (e Effect) SetsLease() bool { return e.Kind == Took || e.Kind == Extended || e.Kind == Shortened }

// Of returns the effect of a command. recorded is set if the records among the events tell the holder of the lock.
func Of(c Command, events []history.Event, recorded bool) (e Effect) {
	change, before := recordsOf(c, events)
	if Keeps(before, c.RanAt) {
		e.Met = before
	}
	switch {
	case change == nil && (recorded || !c.MayHaveChanged):
		return e
	case change == nil:
		e.Kind = Unknown
		return e
	}
	if e.Kind = kindOf(change, e.Met); e.Kind != Unknown {
		e.Change = change
	}
	return e
}

func recordsOf(c Command, events []history.Event) (last, before *history.Event) {
	for i := c.UpTo - 1; i >= 0; i-- {
		switch e := &events[i]; {
		case e.Kind != history.Record || e.Node != c.Node:
		case e.Seq <= c.After || e.Change.How == history.ChangeExpire:
			return last, e
		case last == nil:
			last = e
		}
	}
	return last, nil
}

func kindOf(change, met *history.Event) Kind {
	switch change.Change.How {
	case history.ChangeSet:
		return Took
	case history.ChangeDelete:
		return Removed
	case history.ChangeExtend:
		if until := change.Change.Until; met != nil && until != 0 && (met.Change.Until == 0 || until < met.Change.Until) {
			return Shortened
		}
		return Extended
	}
	return Unknown // the observer could not read the key
}

// Keeps reports whether a record has left a lock that lasts beyond a time. The record may be nil.
func Keeps(e *history.Event, at time.Duration) bool {
	taken := e != nil && (e.Change.How == history.ChangeSet || e.Change.How == history.ChangeExtend)
	return taken && (e.Change.Until == 0 || e.Change.Until > at)
}
