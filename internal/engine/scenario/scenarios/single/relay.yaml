name: single/relay
about: the leader of an outbox relay is stopped; later it publishes an event again, and so another one is lost
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: relay, rounds: 2, writes: 2, work: 5ms, rest: 5ms}
guards: [none, fence, idempotency-key]
order:
  - w2 acquires after w1 read
faults:
  - fault: pause-host
    hosts: [w1]
    from: after w1 read
    until: after w2 wrote 2
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, lost-event, repeated-event, reordered-event]}
  fence: {outcome: safe, findings: [stale-holder], never: [stale-write, lost-event, repeated-event], refused: 1}
  idempotency-key: {outcome: safe, findings: [stale-holder], never: [lost-event, repeated-event], refused: 1}
