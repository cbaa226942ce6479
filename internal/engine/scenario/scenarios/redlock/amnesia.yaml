name: redlock/amnesia
about: w1 has the lock on n1, n2 and n3; n3 restarts and forgets it, so w2 gets the lock on n3, n4 and n5
lock: {system: redlock, ttl: 4s, timeout_factor: 0.1, context_timeout: true, max_retries: -1}
nodes: {persistence: none}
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
  - fault: restart-node
    nodes: [n3]
    from: after w1 checked
needs: {during: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: violated, findings: [double-grant/state-loss, stale-write, lost-update]}
  version: {outcome: safe, findings: [double-grant/state-loss], never: [lost-update], refused: 1}
