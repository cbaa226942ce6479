name: redlock/clock-jump
about: w1 has the lock on n1, n2 and n3; the clock of n3 jumps by a TTL, so w2 gets the lock on n3, n4 and n5
lock: {system: redlock, ttl: 4s, timeout_factor: 0.1, context_timeout: true, max_retries: -1}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, version]
order:
  - w2 acquires after w1 read
  - w1 checks 2 after w2 wrote
faults:
  # w1 reaches only three of the five nodes. Three are a majority.
  - fault: partition
    hosts: [w1]
    nodes: [n4, n5]
    from: before w1 acquires
    until: after w1 acquired
  - fault: clock-jump
    nodes: [n3]
    by: 4s
    from: after w1 checked
needs: {during: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: violated, findings: [double-grant/early-expiry, stale-write, lost-update]}
  version: {outcome: safe, findings: [double-grant/early-expiry], never: [lost-update], refused: 1}
