name: single/token-external-lost-between
about: w1 loses the lock before it gets its token; its token is higher than that of w2, so the fence refuses w2
lock: {system: single, ttl: 4s, token: external}
nodes: {persistence: none}
hosts: 2
workload: {kind: counter, rounds: 1, writes: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read]
order:
  - w2 acquires at 1s
  # A round checks before it reads and before each write.
  - w2 checks 3 after w1 wrote
  - w2 releases after w1 released # otherwise the next round of w2 could overlap the last write of w1
faults:
  - fault: hold
    hosts: [w1]
    nodes: [tokens]
    direction: requests
    from: before w1 acquires
    until: after w2 wrote
  - fault: restart-node
    nodes: [n1]
    from: before w2 acquires
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [double-grant/state-loss, stale-write, lost-update]}
  # The fence refuses w2, which has the lock on the server.
  fence: {outcome: safe, findings: [double-grant/state-loss, refused-holder], never: [token-regression, lost-update]}
  fence-read: {outcome: safe, findings: [double-grant/state-loss, refused-holder], never: [token-regression, lost-update]}
