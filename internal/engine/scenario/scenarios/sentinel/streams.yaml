name: sentinel/streams
about: a failover loses the lock of a worker that has counted the streams of a user; two workers start the last one
lock: {system: sentinel, ttl: 10s}
hosts: 3
workload: {kind: sessions, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, atomic]
order:
  - w1 acquires after w2 released
  - w3 acquires after w1 read
  - w1 checks 2 after w3 wrote
  - w2 acquires 2 after w1 wrote
  - w3 checks 3 after w1 wrote # otherwise w3 could stop its stream first
faults:
  - fault: cut-replication
    nodes: [n2, n3]
    from: after w2 released
    until: after w3 released
  - fault: failover
    how: kill
    from: after w1 acquired
    until: after w3 released
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [double-grant/state-loss, over-limit], may: [token-regression, stale-write]}
  atomic: {outcome: safe, findings: [double-grant/state-loss], never: [over-limit], refused: 1}
