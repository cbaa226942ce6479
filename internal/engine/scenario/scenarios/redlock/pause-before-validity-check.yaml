name: redlock/pause-before-validity-check
about: the replies to w1's acquire arrive after the TTL; the library must not report a grant
lock: {system: redlock, ttl: 500ms}
hosts: 3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires at 200ms
  - w3 acquires at 200ms
faults:
  - fault: hold
    hosts: [w1]
    direction: replies
    from: before w1 acquires
    until: after w2 wrote
needs: {during: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: safe, never: [double-grant, stale-holder]}
