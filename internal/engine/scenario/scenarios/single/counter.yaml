name: single/counter
about: an update is lost, because a worker is paused between its read and its write
lock: {system: single, ttl: 300ms}
hosts: 3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, idempotency-key]
faults:
  - fault: pause-host
    hosts: [w1]
    from: after w1 read 2
    until: after w2 wrote
needs: {before: {grants: 2}, during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, lost-update]}
  idempotency-key: {outcome: safe, findings: [stale-holder], never: [lost-update], refused: 1}
