name: single/aof-everysec-power-loss
about: the power fails right after an acquire; with appendfsync everysec, the lock is not on disk yet
lock: {system: single, ttl: 3s}
nodes: {persistence: everysec}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 acquired 2
  - w1 checks 4 after w2 read
  - w2 checks 2 after w1 wrote 2
faults:
  - fault: power-loss
    nodes: [n1]
    from: before w1 acquires 2
    until: after w1 read
needs: {before: {grants: 1}, during: {grants: 1}, after: {grants: 2}}
expect:
  none:
    outcome: violated
    findings: [double-grant/state-loss, token-regression, stale-write, lost-update]
  # The token counter is lost with the lock, so both holders have the same token.
  fence: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write], never: [lost-update]}
