name: sentinel/failover
about: the master is killed while nobody holds the lock and the replicas are up to date; nothing is lost
lock: {system: sentinel, ttl: 2s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 50ms, rest: 200ms} # time for the release to reach the replicas
guards: [none, fence]
order:
  - w2 acquires after w1 acquired 2
faults:
  - fault: failover
    how: kill
    from: before w1 acquires 2
    until: after w2 released 2
needs: {before: {grants: 1}, during: {grants: 3}, after: {grants: 1}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
