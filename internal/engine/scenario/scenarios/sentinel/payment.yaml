name: sentinel/payment
about: a failover loses the lock of a worker that is about to charge an order; two workers charge it
lock: {system: sentinel, ttl: 10s}
hosts: 2
workload: {kind: payment, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, atomic]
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
  none: {outcome: violated, findings: [double-grant/state-loss, double-charge], may: [token-regression, stale-write]}
  atomic: {outcome: safe, findings: [double-grant/state-loss], never: [double-charge], refused: 1}
