name: single/relay-crash
about: the leader of an outbox relay dies; nobody leads until its lease is over, and no event is lost
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: relay, rounds: 2, writes: 2, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 read
faults:
  - fault: kill-host
    hosts: [w1]
    from: after w1 wrote
needs: {after: {grants: 1}}
expect:
  none: {outcome: safe, findings: [orphan], never: [lost-event, repeated-event]}
