name: single/kill-holder
about: the holder is killed; the lock is free again when its TTL is over
lock: {system: single, ttl: 300ms}
hosts: 3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence]
faults:
  - fault: kill-host
    hosts: [w1]
    from: after w1 read 2
needs: {before: {grants: 2}, after: {grants: 2}}
expect:
  none: {outcome: safe, findings: [orphan]}
  fence: {outcome: safe, findings: [orphan]}
