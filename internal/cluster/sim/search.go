package sim

import (
	"sync/atomic"

	"lockchaos/internal/cluster/sim/node/resp"
)

// masterSearch guards the search of one go-redis client for its master. go-redis waits for Sentinels while it holds a
// mutex, and inside a sync.Once. Virtual time would stop if a second goroutine waited for either:
//
//   - Other dials and Close need the mutex, so they take turns here.
//   - The messages of a subscription need it, so conn keeps them back during a search.
//   - Each Sentinel that answers enters the Once, so only the first answer gets through.
//
// go-redis holds a mutex during only two other waits. A subscription connects under one, so a dial to a Sentinel and
// setupReply take no time. NewScriptServerSHA loads its script under one, and no built-in lock uses it. redsync has no mutex.
type masterSearch struct {
	turn       chan struct{}
	isAnswered atomic.Bool
}

func (s *masterSearch) begin() (end func()) {
	s.turn <- struct{}{}
	s.isAnswered.Store(false)
	return func() { <-s.turn }
}

func (s *masterSearch) isUnderWay() bool { return len(s.turn) > 0 }

// keepFirstAnswer turns each later answer into an error. go-redis ignores both, and closes their connection.
func (s *masterSearch) keepFirstAnswer(k *conn) {
	if s.isAnswered.Swap(true) {
		k.received.Reset()
		k.receive(resp.Error("ERR another Sentinel has answered first"), k.instant)
	}
}
