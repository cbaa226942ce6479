// Package links carries messages between hosts and nodes. A link can hold, drop or delay them.
//
// # Guarantees
//
//   - A rule applies to everything that is sent after Apply has returned.
//   - Bytes keep their order. Held bytes are delivered when the rule is lifted, even if
//     the client has left meanwhile.
//   - A direction that has dropped bytes carries nothing more. Its connection is closed when
//     no rule drops in this direction any more.
//   - A silent rule also drops the packets of the near end, and holds back each close: see cluster.Rule.
//   - Dropping has priority over holding. Held bytes are dropped if they are released
//     while another rule drops.
//   - Delays are Toxiproxy's latency toxics, in whole milliseconds. They and all other
//     toxics are set through Toxiproxy's client: see API.
//   - Without a rule or a toxic, bytes bypass Toxiproxy, and go directly from one socket
//     to the other.
//   - Every control call ends with its context. If Toxiproxy does not finish a call in
//     time, the link's connections are reset, and the error says so.
package links
