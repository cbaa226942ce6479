name: sentinel/relay
about: a failover loses the lock of the leader of an outbox relay; two leaders publish, and an event is lost
lock: {system: sentinel, ttl: 10s}
hosts: 2
workload: {kind: relay, rounds: 2, writes: 2, work: 5ms, rest: 5ms}
guards: [none, idempotency-key]
order:
  - w2 acquires after w1 read
  - w1 checks 2 after w2 wrote
faults:
  - fault: cut-replication
    nodes: [n2, n3]
    from: before w1 acquires
    until: after w2 released
  - fault: failover
    how: kill
    from: after w1 acquired
    until: after w2 released
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [double-grant/state-loss, lost-event], may: [token-regression, stale-write]}
  idempotency-key: {outcome: safe, findings: [double-grant/state-loss], never: [lost-event], refused: 1}
