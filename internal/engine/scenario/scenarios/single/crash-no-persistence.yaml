name: single/crash-no-persistence
about: the server restarts while w1 holds the lock, forgets it, and gives it to w2
lock: {system: single, ttl: 2s}
nodes: {persistence: none}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 acquired
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 wrote
faults:
  - fault: restart-node
    nodes: [n1]
    from: after w1 read
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  none:
    outcome: violated
    findings: [double-grant/state-loss, token-regression, stale-write, lost-update]
  # The token counter is lost with the lock, so both holders have the same token.
  fence: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write], never: [lost-update]}
