name: single/hung-node
about: the lock server hangs for two TTLs; nobody gets the lock until it answers again
lock: {system: single, ttl: 500ms}
hosts: 3
workload: {kind: counter, discipline: checks-lease, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
faults:
  - fault: pause-node
    nodes: [n1]
    from: after w1 released 2
    for: 1s
needs: {before: {grants: 2}, after: {grants: 2}}
demand: {during: {grants: 5}}
expect:
  none: {outcome: safe, findings: [unavailable]}
