name: single/fence-rule-greater-or-equal
about: the server forgets its counter, so two workers get the same token; a fence that ignores owners accepts both
lock: {system: single, ttl: 2s}
nodes: {persistence: none}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 300ms} # w1 writes before w2 gets the lock again
guards: [fence, fence-read, fence-greater, fence-greater-or-equal]
order:
  - w2 acquires after w1 acquired
  - w1 checks 2 after w2 wrote
faults:
  - fault: restart-node
    nodes: [n1]
    from: after w1 read
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  # The lock has failed, but this rule also compares owners, so it refuses w1.
  fence: {outcome: violated, findings: [double-grant/state-loss, token-regression], never: [stale-write, lost-update], refused: 1}
  # The fence has seen the token in w1's read, so it refuses w2, the real holder.
  fence-read: {outcome: violated, findings: [double-grant/state-loss, token-regression, refused-holder], never: [stale-write, lost-update], refused: 1}
  fence-greater: {outcome: violated, findings: [double-grant/state-loss, token-regression], never: [stale-write, lost-update], refused: 1}
  fence-greater-or-equal: {outcome: violated, findings: [double-grant/state-loss, token-regression, stale-write, lost-update]}
