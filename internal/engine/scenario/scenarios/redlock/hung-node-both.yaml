name: redlock/hung-node-both
about: like hung-node, with context_timeout and fail_fast; nothing waits for the hung node
lock: {system: redlock, ttl: 1s, watchdog: true, context_timeout: true, timeout_factor: 0.2, fail_fast: true}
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
needs: {before: {grants: 1}, during: {grants: 2}, after: {grants: 2}}
demand: {during: {grants: 2}, after: {grants: 2}}
expect:
  none: {outcome: safe}
