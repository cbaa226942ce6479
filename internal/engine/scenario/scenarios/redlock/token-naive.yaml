name: redlock/token-naive
about: each node counts its grants, and the highest count is the token; it can fall if other nodes answer
lock: {system: redlock, ttl: 5s, token: naive, fail_fast: true, timeout_factor: 0.8, context_timeout: true, max_retries: -1}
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
  # n1 counts all grants of w1 and w2. The other nodes count only some of them.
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
control: none # a slow node can cause the same without a fault
expect:
  none: {outcome: violated, findings: [token-regression], never: [double-grant, stale-write, lost-update]}
  # The fence refuses the real holder, because it has seen a higher token.
  fence: {outcome: violated, findings: [token-regression, refused-holder], never: [double-grant, stale-write, lost-update]}
