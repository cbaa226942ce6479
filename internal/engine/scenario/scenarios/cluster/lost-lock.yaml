name: cluster/lost-lock
about: the master dies before its replica has received w1's lock; the replica takes over and gives the lock to w2
lock: {system: cluster, ttl: 10s}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms, retry: 20ms}
guards: [none, fence]
order:
  - w2 acquires after w1 read
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 wrote
faults:
  - {fault: cut-replication, nodes: [replicas], from: before w1 acquires, until: after w2 released}
  - {fault: failover, how: kill, from: after w1 acquired, until: after w2 released}
needs: {during: {grants: 2}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write, lost-update]}
  # The token counter is lost with the lock, so both holders have the same token.
  fence: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write], never: [lost-update]}
