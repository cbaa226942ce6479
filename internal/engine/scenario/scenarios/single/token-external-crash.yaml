name: single/token-external-crash
about: the lock server restarts and forgets the lock; the tokens come from another server, so the fence works
lock: {system: single, ttl: 2s, token: external}
nodes: {persistence: none}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read]
order:
  - w2 acquires after w1 acquired
  - w1 checks 2 after w2 wrote
faults:
  - fault: restart-node
    nodes: [n1]
    from: after w1 read
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  none:
    outcome: violated
    findings: [double-grant/state-loss, stale-write, lost-update]
    never: [token-regression]
  # In single/crash-no-persistence the counter is lost too, so the fence does not help.
  fence: {outcome: safe, findings: [double-grant/state-loss], never: [token-regression, stale-write, lost-update], refused: 1}
  fence-read: {outcome: safe, findings: [double-grant/state-loss], never: [token-regression, stale-write, lost-update], refused: 1}
