name: single/lost-release
about: the release of w1 does not reach the server; w2 gets the lock when its TTL is over, or sooner
lock: {system: single, ttl: 500ms}
hosts: 2
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
  - w1 acquires 2 after w2 acquired # some clients take back a lock whose release was lost
faults:
  - fault: partition
    hosts: [w1]
    nodes: [n1]
    from: before w1 releases
    for: 100ms
deadline: 5s # otherwise w2 would wait for ever if the lock has no TTL
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: safe}
