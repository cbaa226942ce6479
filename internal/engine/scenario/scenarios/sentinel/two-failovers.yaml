name: sentinel/two-failovers
about: two masters are killed one after the other, each while nobody holds the lock; nothing is lost
lock: {system: sentinel, ttl: 10s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 50ms, rest: 200ms} # time for the release to reach the replicas
guards: [none]
order:
  - w2 acquires after w1 released 2 # so that w2 gets the lock at its first try
  - w1 acquires 3 after w2 acquired 2
faults:
  - fault: failover
    how: kill
    from: before w1 acquires 2
    until: after w1 acquired
  - fault: failover
    how: kill
    from: before w2 acquires 2
    until: after w1 released
needs: {before: {grants: 1}, during: {grants: 3}, after: {grants: 1}}
expect:
  none: {outcome: safe}
