// Package sim simulates a cluster in virtual time. The Redis nodes, their clocks and the links are
// simulated. The hosts run the real lock libraries. The package works only in a testing/synctest
// bubble, which provides the virtual time. The same seed always produces the same history, byte for
// byte.
//
// A differential test in package node compares the simulated nodes with a real redis-server.
//
// # Clients
//
// The nodes speak RESP 2 over connections in memory, so any Go client can use them.
//
//	go-redis ─ bytes ─► conn ─ commands ─► stream ─► link ─► node
//
// A lock library gets the real go-redis. To keep runs repeatable, it differs in three ways:
//
//   - All retries of one client wait for the same time.
//   - Its pool never makes a command wait. For a single node, a dialer stands in for the way in which the pool gives up.
//   - If an idle connection to the master of a Sentinel group has broken, this costs one retry.
//
// A silent link swallows packets. Dials then time out, and streams retransmit as TCP does.
//
// Sweeps use a thin client for redsync, the lock single and the resource. It gives the same histories.
//
// # Replicas and Sentinels
//
// A cluster can have replicas and Sentinels. Simulated links then connect the nodes, too.
//
//   - replication: a master sends its writes to its replicas in separate messages. So a replica can
//     miss a write that the master has confirmed. WAIT and min-replicas-to-write work as in Redis.
//   - failover: each Sentinel runs the state machine of package sentinel, with the timers that real servers get.
//
// docs/limits.md lists the differences from real servers.
//
// # Models
//
// A saved run replays byte for byte on the model that made it. So a change that moves an event needs a new
// history.NewestModel. The code has only that model: for a run of an older one, a replay compares only the outcome.
package sim
