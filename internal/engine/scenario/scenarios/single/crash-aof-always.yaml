name: single/crash-aof-always
about: like crash-no-persistence, but the lock is on disk before the server replies, so it survives
lock: {system: single, ttl: 2s}
nodes: {persistence: always}
hosts: 2
workload: {kind: counter, rounds: 2, work: 100ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 acquired
faults:
  - fault: restart-node
    nodes: [n1]
    from: after w1 read
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
