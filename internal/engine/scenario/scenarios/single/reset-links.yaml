name: single/reset-links
about: all connections to the lock server are reset while the lock is held
lock: {system: single, ttl: 500ms}
hosts: 3
workload: {kind: counter, rounds: 4, work: 5ms, rest: 5ms}
guards: [none]
faults:
  - fault: reset
    from: after w1 read 2
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: safe}
