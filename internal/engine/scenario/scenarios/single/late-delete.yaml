name: single/late-delete
about: the DEL of w1 arrives when w2 has the lock; a correct release checks the owner in the same step
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
  - w2 writes after w1 released
faults:
  - fault: hold # has no effect if the lock releases with a script
    hosts: [w1]
    nodes: [n1]
    direction: requests
    commands: [DEL, UNLINK]
    optional: true
    from: before w1 releases
    until: after w2 acquired
needs: {before: {grants: 1}, after: {attempts: 0}}
expect:
  none: {outcome: safe, never: [foreign-release, double-grant]}
