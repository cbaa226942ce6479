name: redlock/token-quorum-persistent
about: like token-quorum-amnesia, but each node saves its counter to disk before it replies; the token rises
lock: {system: redlock, ttl: 5s, token: quorum, fail_fast: true, timeout_factor: 0.8, context_timeout: true}
nodes: {persistence: always}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 released
  - w1 acquires 2 after w2 released
faults:
  - fault: partition
    hosts: [w1]
    nodes: [n4, n5]
    from: before w1 acquires
    until: after w2 released
  - fault: partition
    hosts: [w2]
    nodes: [n1, n2]
    from: before w1 acquires
    until: after w2 released
  - fault: restart-node # while nobody holds the lock
    nodes: [n3]
    from: after w1 released
needs: {during: {grants: 2}, after: {grants: 1}}
expect:
  none: {outcome: safe, never: [token-regression, double-grant, stale-write, lost-update]}
  fence: {outcome: safe, never: [token-regression, refused-holder, double-grant, stale-write, lost-update]}
