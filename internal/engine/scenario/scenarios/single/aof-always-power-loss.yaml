name: single/aof-always-power-loss
about: the power fails right after an acquire; with appendfsync always, the lock is already on disk
lock: {system: single, ttl: 3s}
nodes: {persistence: always}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 acquired 2
faults:
  - fault: power-loss
    nodes: [n1]
    from: before w1 acquires 2
    until: after w1 read
needs: {before: {grants: 1}, during: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
