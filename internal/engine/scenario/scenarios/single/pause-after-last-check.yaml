name: single/pause-after-last-check
about: the holder checks its lease before it writes, and is stopped in between; its late write is still accepted
lock: {system: single, ttl: 600ms}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms, discipline: checks-lease}
guards: [none, fence]
order:
  - w2 acquires after w1 checked
faults:
  - fault: pause-host
    hosts: [w1]
    from: before w1 writes
    until: after w2 wrote
needs: {during: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-write, lost-update]}
  fence: {outcome: safe, never: [stale-write, lost-update], refused: 1}
