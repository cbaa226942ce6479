name: single/watchdog-paused
about: the holder is stopped together with its watchdog, so nobody extends the lease
lock: {system: single, ttl: 300ms, watchdog: true}
hosts: 3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence]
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
