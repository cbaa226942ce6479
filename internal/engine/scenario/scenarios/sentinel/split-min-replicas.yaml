name: sentinel/split-min-replicas
about: like split, with min-replicas-to-write; the old master has been without replicas for long and refuses w1
lock: {system: sentinel, ttl: 5s}
nodes: {min_replicas: 1}
hosts: 2
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 released
  - w2 acquires 2 at 700ms # the replicas have received the first rounds by then
  - w1 acquires 2 at 5500ms
  - w2 acquires 3 at 6s
faults:
  - fault: failover
    how: isolate
    hosts: [w1]
    from: before w2 acquires 2
    until: after w2 released 2
needs: {before: {grants: 2}, during: {attempts: 3, grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: safe}
