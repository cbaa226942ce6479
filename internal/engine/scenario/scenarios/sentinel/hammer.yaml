name: sentinel/hammer
about: random faults of workers, servers, Sentinels and links; after that, the workers must get the lock again
worlds: [sim] # only there does a seed always give the same schedule
lock: {system: sentinel, ttl: 500ms}
nodes: {persistence: everysec}
hosts: 4
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms, retry: 50ms}
guards: [none]
deadline: 60s
hammer:
  for: 10s
  weights: {pause-host: 2, pause-node: 3, crash-node: 3, restart-node: 1, partition: 4, hold: 2, delay: 2, reset: 1}
needs: {after: {grants: 4}}
expect:
  none: {outcome: any, never: [wedge]}
