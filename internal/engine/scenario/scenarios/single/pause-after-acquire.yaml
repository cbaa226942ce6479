name: single/pause-after-acquire
about: the holder is paused for longer than its TTL; another worker writes, and then the old holder writes too
lock: {system: single, ttl: 300ms}
hosts: 3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read, version, atomic]
faults:
  # The pause starts after the read. If w1 read after the pause, it would see the
  # new value, and no update would be lost.
  - fault: pause-host
    hosts: [w1]
    from: after w1 read 2
    until: after w2 wrote
needs: {before: {grants: 2}, during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, lost-update]}
  fence: {outcome: safe, findings: [stale-holder], never: [stale-write, lost-update], refused: 1}
  fence-read: {outcome: safe, findings: [stale-holder], never: [stale-write, lost-update], refused: 1}
  version: {outcome: safe, findings: [stale-holder], never: [lost-update], refused: 1}
  atomic: {outcome: safe, findings: [stale-holder, stale-write], never: [lost-update]}
