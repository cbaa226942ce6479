name: redlock/clock-rate-half-percent
about: three clocks run 0.5 % fast and two 0.5 % slow; redsync allows for 1 %, so the lock is safe
lock: {system: redlock, ttl: 2s, context_timeout: true}
hosts: 2
# The validity is 1978 ms. Three nodes would forget the lock after 1990 ms.
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 1850ms, rest: 5ms, retry: 3ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
faults:
  - {fault: clock-rate, nodes: [n1, n2, n3], rate: 1.005, from: before w1 acquires, until: after w1 released}
  - {fault: clock-rate, nodes: [n4, n5], rate: 0.995, from: before w1 acquires, until: after w1 released}
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: safe, never: [double-grant]}
