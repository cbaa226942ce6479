name: single/gift-card
about: a gift card pays for more than its balance, because a worker is stopped after it has read the balance
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: gift-card, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence, atomic, idempotency-key]
order:
  - w1 acquires after w2 released 2 # two of three purchases are made
  - w2 acquires 3 after w1 read
faults:
  - fault: pause-host
    hosts: [w1]
    from: after w1 read
    until: after w2 wrote
needs: {before: {grants: 2}, during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, overdrawn]}
  fence: {outcome: safe, findings: [stale-holder], never: [stale-write, overdrawn], refused: 1}
  atomic: {outcome: safe, findings: [stale-holder], never: [overdrawn], refused: 1}
  idempotency-key: {outcome: safe, findings: [stale-holder], never: [overdrawn], refused: 1}
