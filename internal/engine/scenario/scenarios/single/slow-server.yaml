name: single/slow-server
about: the lock server needs 60 ms for each command; the workers still get the lock, but slowly
lock: {system: single, ttl: 1s}
hosts: 3
workload: {kind: counter, discipline: checks-lease, rounds: 4, work: 5ms, rest: 5ms}
guards: [none]
faults:
  - fault: slow
    nodes: [n1]
    latency: 60ms
    from: after w1 released 2
    for: 1200ms
needs: {before: {grants: 2}, during: {grants: 2}, after: {grants: 2}}
demand: {during: {grants: 2}, after: {grants: 2}}
expect:
  none: {outcome: safe}
