name: redlock/hammer-servers
about: random server faults for ten seconds, such as crashes, power losses, evictions and slow replies
worlds: [sim] # only there does a seed always give the same schedule
lock: {system: redlock, ttl: 500ms}
nodes: {persistence: everysec}
hosts: 4
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms, retry: 50ms}
guards: [none]
hammer:
  for: 10s
  weights: {crash-node: 1, restart-node: 1, pause-node: 1, power-loss: 2, evict: 2, flush-scripts: 2, read-only: 2, slow: 3}
needs: {after: {grants: 4}}
expect:
  none: {outcome: any, never: [wedge]}
