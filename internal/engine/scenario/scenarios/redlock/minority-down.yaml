name: redlock/minority-down
about: a minority of the nodes crashes and loses its data; the other nodes are enough
lock: {system: redlock, ttl: 1s}
hosts: 3
workload: {kind: counter, rounds: 4, work: 5ms, rest: 5ms}
guards: [none]
faults:
  - fault: crash-node
    nodes: [minority]
    from: after w1 wrote 2
    for: 1s
needs: {before: {grants: 2}, during: {grants: 2}, after: {grants: 2}}
demand: {during: {grants: 2}}
expect:
  none: {outcome: safe}
