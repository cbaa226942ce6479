name: redlock/hung-node-fail-fast
about: like hung-node, with fail_fast; redsync continues as soon as a majority has answered
lock: {system: redlock, ttl: 1s, watchdog: true, fail_fast: true}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 3, work: 400ms, rest: 50ms}
guards: [none]
order:
  # The workers take turns. If their commands cross, the four nodes can split 2:2, and both then wait for n5.
  - w2 acquires after w1 released
  - w1 acquires 2 after w2 released
  - w2 acquires 2 after w1 released 2 or after 1s
faults:
  - fault: pause-node
    nodes: [n5]
    from: after w1 read
    for: 2500ms
needs: {before: {grants: 1}, during: {grants: 2}, after: {grants: 2}}
demand: {during: {grants: 2}, after: {grants: 2}}
expect:
  none: {outcome: safe}
