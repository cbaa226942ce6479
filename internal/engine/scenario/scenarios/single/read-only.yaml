name: single/read-only
about: the lock server refuses writes for a second, like a replica; nobody gets the lock until it accepts them
lock: {system: single, ttl: 500ms}
hosts: 3
workload: {kind: counter, discipline: checks-lease, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
faults:
  - fault: read-only
    nodes: [n1]
    from: after w1 released 2
    for: 1s
needs: {before: {grants: 2}, during: {attempts: 3}, after: {grants: 3}}
demand: {during: {grants: 5}, after: {grants: 3}} # an acquire that began before may still succeed
expect:
  none: {outcome: safe, findings: [unavailable]}
