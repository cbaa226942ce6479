name: redlock/token-quorum
about: like token-naive, but each token is read from a majority and stored on a majority; it always rises
lock: {system: redlock, ttl: 5s, token: quorum, fail_fast: true, timeout_factor: 0.8, context_timeout: true, max_retries: -1}
hosts: 3
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 released
  - w1 acquires 2 after w2 released
  - w2 acquires 2 after w1 released 2
  - w3 acquires after w2 released 2
  - w1 acquires 3 after w3 released
  - w2 acquires 3 after w3 released
faults:
  # n1 sees all grants of w1 and w2. The other nodes see only some of them.
  - fault: partition
    hosts: [w1]
    nodes: [n4, n5]
    from: before w1 acquires
    until: after w3 released
  - fault: partition
    hosts: [w2]
    nodes: [n2, n3]
    from: before w1 acquires
    until: after w3 released
  - fault: partition
    hosts: [w3]
    nodes: [n1, n5]
    from: before w1 acquires
    until: after w3 released
needs: {during: {grants: 5}, after: {grants: 1}}
expect:
  none: {outcome: safe, never: [token-regression, double-grant, stale-write, lost-update]}
  fence: {outcome: safe, never: [token-regression, refused-holder, double-grant, stale-write, lost-update]}
