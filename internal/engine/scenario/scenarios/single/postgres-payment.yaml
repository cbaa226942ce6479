name: single/postgres-payment
about: like payment, but the charges are in PostgreSQL
worlds: [local]
lock: {system: single, ttl: 600ms}
hosts: 2
workload: {kind: payment, rounds: 3, work: 5ms, rest: 5ms}
resource: postgres
guards: [none, fence, atomic]
order:
  - w2 acquires after w1 read
faults:
  - fault: pause-host
    hosts: [w1]
    from: after w1 read
    until: after w2 wrote
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, double-charge]}
  fence: {outcome: safe, findings: [stale-holder], never: [stale-write, double-charge], refused: 1}
  atomic: {outcome: safe, findings: [stale-holder], never: [double-charge], refused: 1}
