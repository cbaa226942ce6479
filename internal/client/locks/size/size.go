// Package size limits the number of servers that a user can choose for a lock.
package size

// The independent nodes of Redlock, and the replicas of a master with Sentinels.
const (
	FewestNodes  = 3
	MostNodes    = 7
	MostReplicas = 5
)
