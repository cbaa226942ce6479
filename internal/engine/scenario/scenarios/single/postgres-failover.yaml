name: single/postgres-failover
about: an asynchronous replica replaces the database, and lacks two acknowledged jobs; no guard prevents that
lock: {system: single, ttl: 1s}
resource: postgres
worlds: [local]
hosts: 2
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [idempotency-key]
faults:
  - fault: db-failover
    from: after w1 read 2
expect:
  idempotency-key: {outcome: violated, findings: [lost-job], never: [repeated-job]}
