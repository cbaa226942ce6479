name: redlock/hung-node
about: one of five nodes hangs for 2.5 TTLs; go-redis waits for it until the lease is over
lock: {system: redlock, ttl: 1s, watchdog: true}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 3, work: 400ms, rest: 50ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
faults:
  - fault: pause-node
    nodes: [n5]
    from: after w1 read
    for: 2500ms
needs: {before: {grants: 1}, after: {grants: 2}}
demand: {during: {grants: 3}, after: {grants: 2}}
expect:
  none: {outcome: safe, findings: [unavailable]}
