package outage

import "time"

// Times are the settings that decide how long a fault must last to show its outage.
type Times struct {
	TTL time.Duration
	// Turn is the longest work of a worker, and its rest.
	Turn time.Duration
	// Timeout is how long a client waits for a server that gives no answer.
	Timeout time.Duration
}

// Watch returns how long a fault lasts after each worker has worked, and how long at most. A failover comes on top.
// isSilent is set if a server gives no answer, so that the timeouts of the clients must pass.
func (t Times) Watch(isSilent bool) (linger, most time.Duration) {
	const turns = 8
	linger = time.Second + t.Turn
	most = t.TTL + turns*t.Turn + t.Timeout
	if isSilent {
		crawl := min(5*(t.TTL-time.Second), turns*t.Timeout) // a lease above the timeout leaves time for a slow job
		linger += t.Timeout
		most += t.Timeout + max(0, crawl)
	}
	return linger, most
}
