name: managed/two-primaries
about: the replica becomes a second primary; w1 gets the lock from the old one, and w2 from the new one
lock: {system: managed, ttl: 5s}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms}
guards: [none, fence]
order:
  - w2 acquires after w1 read
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 wrote
faults:
  - {fault: failover, how: two-primaries, hosts: [w2], from: before w1 acquires, until: after w1 read}
expect:
  none: {outcome: violated, findings: [double-grant/split, token-regression, stale-write, lost-update]}
  fence: {outcome: violated, findings: [double-grant/split, token-regression, stale-write], never: [lost-update]}
