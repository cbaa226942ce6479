name: single/clock-jump-back
about: the server's clock jumps back and w1 dies while it holds the lock; the lock outlives its TTL
lock: {system: single, ttl: 300ms}
hosts: 3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
faults:
  - fault: clock-jump
    nodes: [n1]
    by: -1s
    from: after w1 read 2
  - fault: kill-host
    hosts: [w1]
    from: before w1 writes 2
needs: {before: {grants: 2}, after: {grants: 2}}
expect:
  none: {outcome: safe, findings: [orphan]}
