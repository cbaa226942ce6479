name: redlock/hammer-clocks
about: random clock faults for ten seconds, with some partitions and delays
worlds: [sim] # only there does a seed always give the same schedule
lock: {system: redlock, ttl: 500ms}
hosts: 5
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 100ms, rest: 5ms, retry: 50ms}
guards: [none]
hammer:
  for: 10s
  weights: {clock-jump: 5, clock-rate: 3, partition: 2, delay: 1}
needs: {after: {grants: 5}}
expect:
  none: {outcome: any, never: [wedge]}
