name: single/evict
about: the server runs out of memory and evicts the lock while w1 holds it
lock: {system: single, ttl: 3s}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 read
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 wrote
faults:
  - fault: evict
    nodes: [n1]
    from: after w1 checked
    until: after w1 read
# Nobody tries to get the lock during the fault: w1 has it, and order makes w2 wait.
needs: {during: {attempts: 0}, after: {grants: 2}}
needs_each: {during: {attempts: 0}}
expect:
  none:
    outcome: violated
    findings: [double-grant/state-loss, token-regression, stale-write, lost-update]
  # The token counter is evicted with the lock, so both holders have the same token.
  fence: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write], never: [lost-update]}
