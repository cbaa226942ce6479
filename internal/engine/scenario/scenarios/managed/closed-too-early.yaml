name: managed/closed-too-early
about: the clients are disconnected before the address moves, and return to the old primary, which answers READONLY
lock: {system: managed, ttl: 1s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms, retry: 20ms}
guards: [none]
faults:
  - {fault: failover, how: demoted, from: at 300ms, for: 2s}
  - {fault: reset, from: at 1300ms, optional: true} # go-redis has closed its connections by then
expect:
  none: {outcome: safe}
