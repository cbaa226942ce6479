name: single/flush-scripts
about: the server forgets the clients' scripts while the lock is held; the clients send them again
lock: {system: single, ttl: 1s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
faults:
  - fault: flush-scripts
    nodes: [n1]
    from: after w1 acquired 2
needs: {before: {grants: 2}, after: {grants: 2}}
expect:
  none: {outcome: safe, never: [orphan, unavailable]}
