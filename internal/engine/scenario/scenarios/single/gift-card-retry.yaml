name: single/gift-card-retry
about: the reply to a purchase is lost, so the worker repeats it; only an idempotency key prevents a second payment
lock: {system: single, ttl: 2s}
hosts: 2
workload: {kind: gift-card, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, atomic, idempotency-key]
order:
  - w2 acquires after w1 released 2
faults:
  - fault: partition
    hosts: [w1]
    nodes: [resource]
    direction: replies
    from: before w1 writes
    for: 50ms
needs: {during: {attempts: 0}, after: {grants: 1}}
needs_each: {during: {attempts: 0}}
expect:
  none: {outcome: violated, findings: [redeemed-twice]}
  atomic: {outcome: violated, findings: [redeemed-twice]}
  idempotency-key: {outcome: safe, never: [redeemed-twice]}
