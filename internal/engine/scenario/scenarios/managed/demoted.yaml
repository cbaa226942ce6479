name: managed/demoted
about: the old primary answers READONLY on the old connections; a client must connect anew to get the lock again
lock: {system: managed, ttl: 1s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms, retry: 20ms}
guards: [none]
order:
  - w2 acquires after w1 released
  - w1 acquires 2 after w2 released
faults:
  - {fault: failover, how: demoted, from: before w1 acquires 2}
expect:
  none: {outcome: safe}
