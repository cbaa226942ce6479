//go:build ignore

// A correct leader election on Redis. To test yours, change main at the end.
package main

import (
	"context"
	"log"
	"sync/atomic"
	"time"
)

// Takes a free lease, or renews our own. Returns the epoch of the term, or 0 if another candidate leads.
const claimScript = `
local leader = redis.call('GET', KEYS[1])
if leader and leader ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return redis.call('INCRBY', KEYS[1] .. ':epoch', leader and 0 or 1)`

const resignScript = `
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])`

// Elector is one candidate.
type Elector struct {
	redis   Redis
	key, id string
	ttl     time.Duration
	term    atomic.Pointer[term] // nil for a follower
}

type term struct {
	epoch int64
	end   time.Time
}

// Epoch returns 0 for a follower. Send it with each effect, so that its store can refuse an earlier leader.
// The term ends by our own clock, even while a renewal hangs.
func (e *Elector) Epoch() int64 {
	t := e.term.Load()
	if t == nil || time.Now().After(t.end) {
		return 0
	}
	return t.epoch
}

// IsLeader does not ask the server.
func (e *Elector) IsLeader() bool { return e.Epoch() != 0 }

// Run campaigns until the context ends, and then resigns.
func (e *Elector) Run(ctx context.Context) {
	defer e.resign()
	for {
		e.claim()
		select {
		case <-ctx.Done():
			return
		case <-time.After(e.ttl / 3):
		}
	}
}

func (e *Elector) claim() {
	sent := time.Now() // the reply may come late
	epoch, err := e.redis.Eval(claimScript, e.key, e.id, e.ttl.Milliseconds())
	switch {
	case err != nil:
		log.Printf("cannot claim the lease: %v", err)
	case epoch == 0:
		e.term.Store(nil)
	default:
		e.term.Store(&term{epoch: epoch, end: sent.Add(e.ttl)})
	}
}

func (e *Elector) resign() {
	e.term.Store(nil)
	if _, err := e.redis.Eval(resignScript, e.key, e.id); err != nil {
		log.Printf("cannot resign, so the lease must expire: %v", err)
	}
}

func main() {
	ServeElection(func(c Candidate) (Election, error) {
		elector := &Elector{redis: NewRedis(c.Init), key: c.Name, id: c.ID, ttl: c.TTL()}
		return Election{Run: elector.Run, Leads: elector.IsLeader}, nil
	})
}
