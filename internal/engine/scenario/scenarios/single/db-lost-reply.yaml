name: single/db-lost-reply
about: the reply to a committed write is lost, so the worker repeats the job; only an idempotency key stops it
lock: {system: single, ttl: 1s}
hosts: 2
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence-read, version, idempotency-key]
faults:
  - fault: db-lost-reply
    from: after w1 read 2
expect:
  none: {outcome: violated, findings: [repeated-job], never: [lost-update]}
  fence-read: {outcome: violated, findings: [repeated-job]}
  version: {outcome: violated, findings: [repeated-job]}
  idempotency-key: {outcome: safe, never: [repeated-job], refused: 1}
