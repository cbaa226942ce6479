name: redlock/clock-rate-ten-percent
about: three clocks run 10 % fast, but redsync allows for only 1 %; the lock expires long before the lease is over
lock: {system: redlock, ttl: 3s, context_timeout: true}
hosts: 2
# The validity is 2968 ms. Three nodes forget the lock after 2727 ms.
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 2790ms, rest: 5ms, retry: 3ms}
guards: [none, version]
order:
  - w2 acquires after w1 acquired
  - w1 checks 2 after w2 read
faults:
  - {fault: clock-rate, nodes: [n1, n2, n3], rate: 1.1, from: before w1 acquires, until: after w1 released}
  - {fault: clock-rate, nodes: [n4, n5], rate: 0.9, from: before w1 acquires, until: after w1 released}
needs: {during: {grants: 2}, after: {grants: 1}}
expect:
  # Each host checks its lease before it writes. The writes depend on how late a busy machine makes this check.
  none: {outcome: violated, findings: [double-grant/early-expiry], may: [stale-write, lost-update]}
  # The guard refuses w2, the real holder, because w1 has written after w2 read.
  version: {outcome: safe, findings: [double-grant/early-expiry], never: [lost-update]}
