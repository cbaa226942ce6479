name: single/slow-link
about: every message between a worker and the lock server takes 20 ms longer
lock: {system: single, ttl: 1s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 2ms, rest: 5ms}
guards: [none]
faults:
  - fault: delay
    latency: 20ms
    jitter: 5ms
    from: after w1 wrote
    for: 500ms
needs: {before: {grants: 1}, during: {grants: 2}, after: {grants: 1}}
expect:
  none: {outcome: safe}
