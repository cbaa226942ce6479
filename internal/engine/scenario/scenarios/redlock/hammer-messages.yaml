name: redlock/hammer-messages
about: random messages are delayed, held or lost; the library must still never give the lock to two workers
worlds: [sim] # only there does a seed always give the same schedule
lock: {system: redlock, ttl: 500ms}
hosts: 5
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 5ms, rest: 5ms, retry: 50ms}
guards: [version]
hammer:
  for: 10s
  weights: {partition: 2, hold: 4, delay: 3, reset: 1}
needs: {after: {grants: 5}}
expect:
  version: {outcome: safe, never: [double-grant, foreign-release, foreign-extend]}
