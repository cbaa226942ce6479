name: redlock/amnesia-delayed-restart
about: like amnesia, but n3 stays down for longer than the TTL, so w1's lease is over before w2 gets the lock
lock: {system: redlock, ttl: 1500ms, context_timeout: true, timeout_factor: 0.2}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 2, work: 600ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 acquired 2
faults:
  - fault: partition # w1 gets its lock on n1, n2 and n3
    hosts: [w1]
    nodes: [n4, n5]
    from: before w1 acquires 2
    until: after w1 checked 2
  - fault: restart-node # if it started at once, w2 would get the lock on n3, n4 and n5
    nodes: [n3]
    down: 1700ms
    from: after w1 read 2
needs: {before: {grants: 1}, during: {attempts: 3, grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: safe}
