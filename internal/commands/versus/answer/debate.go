package answer

import (
	"slices"

	"lockchaos/internal/commands/versus/result"
)

// objection is a point of the debate about Redlock, and the place that tests it.
type objection struct{ Who, Says, Where string }

const (
	byRedis     = "Redis documentation"
	byKleppmann = "Kleppmann"
	byAntirez   = "antirez"
)

// debate returns the objections, if a column uses Redlock. They name rows and predict no result.
func debate(t *result.Table) []objection {
	if !slices.ContainsFunc(t.Locks, (*result.Lock).IsRedlock) {
		return nil
	}
	return []objection{
		{byRedis, "A failover loses a lock that was not yet replicated.", "The row \"a master dies, replicas lag\"."},
		{byRedis, "A crashed server needs appendfsync always, or must stay down for a TTL.", "The hardened columns, in the rows with a restart or a power loss."},
		{byRedis, "A partition costs a TTL of availability.", "The table of outages, when the holder is cut off."},
		{byKleppmann, "A pause or a slow packet defeats any lease, even after a check.", "The rows \"holder checks, then pauses\" and \"a write arrives late\"."},
		{byKleppmann, "Redlock has no fencing token.", "True. The fences here use a counter on a majority of its nodes. See its cost, and whether it always rises."},
		{byKleppmann, "One clock jump or one lost disk breaks a bare majority.", "The rows with a minority cut, and each cell that needs a bare majority."},
		{byKleppmann, "Its safety rests on limits for delays, pauses and clock errors.", "The rows with a pause, a late write or a clock jump each exceed one of these limits."},
		{byKleppmann, "One Redis is enough to save work. Correctness needs consensus and a fence.", "Compare single with etcd or go-zookeeper: --locks chooses the columns."},
		{byAntirez, "The client checks the time after it acquires, so an earlier delay does no harm.", "The row \"holder pauses, then checks\". For a pause within the acquire, run redlock/pause-before-validity-check."},
		{byAntirez, "A pause after that check breaks every lock that expires.", "Each column gets the same holder and the same pause."},
		{byAntirez, "A resource that can check a token can also compare and set, and needs no rising number.", "The table of guards has a check without a token. A resource that can check nothing has only its first line."},
		{byAntirez, "Clients need not reach the resource in the order of their tokens.", "The table of guards has a fence that checks only writes, and one that checks reads, too."},
		{byAntirez, "Operators can avoid clock jumps, and small drift is harmless.", "Clock jumps have their own rows, so you can disregard them. Redis expires keys by the wall clock. For drift, run 'redlock/clock-rate-*'."},
	}
}
