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
//   - Its pool never makes a command wait.
//   - If an idle connection to the master of a Sentinel group has broken, this costs one retry.
//
// Sweeps use a thin client for redsync and the resource. It gives the same histories.
//
// # Replicas and Sentinels
//
// A cluster can have replicas and Sentinels. Simulated links then connect the nodes, too.
//
//   - replication: a master sends its writes to its replicas in separate messages. So a replica can
//     miss a write that the master has confirmed. WAIT and min-replicas-to-write work as in Redis.
//   - failover: one state machine decides for all Sentinels when the master is down, which
//     replica becomes the master, and when the old master becomes a replica. Each Sentinel
//     finds out by PING which nodes it can reach. Only a majority can decide.
//
// A failover takes about as long as on real servers. Some things are simpler than in Redis 7.0:
//
//   - Sentinels hold no elections. The first one that can reach a majority leads the failover.
//   - A replica that has missed a write gets all keys again, in one message.
//   - Without nodes.max_lag, a master that wakes from a pause knows at once that its replicas are silent.
//   - A replica of a replica gets nothing until a Sentinel sends it to the master.
//   - Commands between nodes are separate messages without a connection. So a later command can
//     overtake an earlier one, and a lost command does not affect other commands.
package sim
