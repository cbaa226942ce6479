name: sentinel/nightly
about: a failover loses the lock of a worker that runs the nightly job; another worker runs the job too
lock: {system: sentinel, ttl: 10s}
hosts: 2
workload: {kind: nightly, rounds: 4, work: 5ms, rest: 5ms}
guards: [none, run-once]
order:
  - w2 acquires after w1 wrote
  - w1 checks 3 after w2 wrote 2
  - w2 checks 5 after w1 wrote 2 # otherwise w2 would run the next night first
faults:
  - fault: cut-replication
    nodes: [n2, n3]
    from: before w1 acquires
    until: after w2 released
  - fault: failover
    how: kill
    from: after w1 acquired
    until: after w2 released
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: safe, findings: [double-grant/state-loss, double-run], never: [missed-run], may: [token-regression, stale-write]}
  run-once: {outcome: safe, findings: [double-grant/state-loss], never: [double-run, missed-run]}
