name: cluster/moving-slot
about: the slot moves to another master while w1 has the lock; the lock and its lease move with it
lock: {system: cluster, ttl: 10s}
hosts: 2
workload: {kind: counter, rounds: 2, work: 300ms, rest: 5ms, retry: 20ms}
guards: [none]
order: [w2 acquires after w1 read]
faults:
  - {fault: move-slot, from: after w1 acquired, until: after w1 released}
needs: {during: {attempts: 2}, after: {grants: 1}}
expect:
  none: {outcome: safe}
