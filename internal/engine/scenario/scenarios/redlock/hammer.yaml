name: redlock/hammer
about: random faults for ten seconds; after that, the workers must get the lock again
worlds: [sim] # only there does a seed always give the same schedule
lock: {system: redlock, ttl: 500ms}
hosts: 5
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms, retry: 50ms}
guards: [none]
hammer:
  for: 10s
  weights: {pause-host: 3, pause-node: 2, crash-node: 1, restart-node: 1, partition: 3, hold: 3, delay: 3, reset: 1}
needs: {after: {grants: 5}}
expect:
  none: {outcome: any, never: [wedge]}
