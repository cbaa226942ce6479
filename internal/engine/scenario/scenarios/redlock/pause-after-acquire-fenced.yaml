name: redlock/pause-after-acquire-fenced
about: like pause-after-acquire, with a token from a majority of the nodes; the fence refuses the late write
lock: {system: redlock, ttl: 500ms, token: quorum}
hosts: 3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read]
faults:
  # The pause starts after the read. If w1 read after the pause, it would see the
  # new value, and no update would be lost.
  - fault: pause-host
    hosts: [w1]
    from: after w1 read 2
    until: after w2 wrote
needs: {before: {grants: 2}, during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, lost-update], never: [token-regression]}
  fence: {outcome: safe, findings: [stale-holder], never: [token-regression, stale-write, lost-update], refused: 1}
  fence-read: {outcome: safe, findings: [stale-holder], never: [token-regression, stale-write, lost-update], refused: 1}
