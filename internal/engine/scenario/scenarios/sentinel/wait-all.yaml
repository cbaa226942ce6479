name: sentinel/wait-all
about: like wait-one, but w1 waits for both replicas; without n3 it does not get the lock
lock: {system: sentinel, ttl: 10s, wait: 2, wait_checked: true, wait_timeout: 200ms}
nodes: {prefer: n3}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 acquired
faults:
  - fault: cut-replication
    nodes: [n3]
    from: before w1 acquires
    until: after w1 acquired
  - fault: failover
    how: kill
    from: before w1 acquires 3
    for: 500ms
needs: {during: {attempts: 3}, after: {grants: 1}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
