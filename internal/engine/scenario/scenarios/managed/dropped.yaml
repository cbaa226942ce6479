name: managed/dropped
about: the primary dies before its replica has w1's lock; after a gap, the replica gives the lock to w2
lock: {system: managed, ttl: 5s}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms, retry: 20ms}
guards: [none, fence]
order:
  - w2 acquires after w1 read
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 wrote
faults:
  - {fault: cut-replication, nodes: [replicas], from: before w1 acquires, until: after w2 released}
  - {fault: failover, how: dropped, from: before w2 acquires, for: 200ms}
expect:
  none: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write, lost-update]}
  fence: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write], never: [lost-update]}
