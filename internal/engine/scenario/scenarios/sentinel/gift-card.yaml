name: sentinel/gift-card
about: a failover loses the lock of a shop that is about to use a gift card; two shops spend the same balance
lock: {system: sentinel, ttl: 10s}
hosts: 2
workload: {kind: gift-card, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, atomic]
order:
  - w1 acquires after w2 released 2 # two of three purchases are made
  - w2 acquires 3 after w1 read
  - w1 checks 2 after w2 wrote 3
faults:
  - fault: cut-replication
    nodes: [n2, n3]
    from: after w2 released 2
    until: after w2 released 3
  - fault: failover
    how: kill
    from: after w1 acquired
    until: after w2 released 3
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [double-grant/state-loss, overdrawn], may: [token-regression, stale-write]}
  atomic: {outcome: safe, findings: [double-grant/state-loss], never: [overdrawn], refused: 1}
