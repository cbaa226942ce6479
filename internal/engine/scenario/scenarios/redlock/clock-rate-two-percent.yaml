name: redlock/clock-rate-two-percent
about: three clocks run 2 % fast, but redsync allows for only 1 %; the lock expires just before the lease is over
worlds: [sim] # on real servers, only an idle machine hits the gap of 17 ms between the two leases
lock: {system: redlock, ttl: 2s, context_timeout: true}
hosts: 2
# The validity is 1978 ms. Three nodes forget the lock after 1961 ms.
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 1965ms, rest: 5ms, retry: 3ms}
guards: [none, version]
order:
  - w2 acquires after w1 acquired
  - w1 checks 2 after w2 acquired
faults:
  - {fault: clock-rate, nodes: [n1, n2, n3], rate: 1.02, from: before w1 acquires, until: after w1 released}
  - {fault: clock-rate, nodes: [n4, n5], rate: 0.98, from: before w1 acquires, until: after w1 released}
needs: {during: {grants: 2}, after: {grants: 1}}
expect:
  # A few ms decide whether w2 still writes after w1.
  none: {outcome: violated, findings: [double-grant/early-expiry, stale-write], may: [lost-update]}
  version: {outcome: safe, findings: [double-grant/early-expiry], never: [lost-update]}
