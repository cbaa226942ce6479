name: single/streams-crash
about: two devices die while they stream; a third one can only start if their slots have a time limit
lock: {system: single, ttl: 300ms}
hosts: 3
workload: {kind: sessions, rounds: 4, writes: 2, work: 5ms, rest: 200ms}
guards: [atomic, slots]
order:
  - w2 acquires after w1 released
  - w3 acquires after w2 released
faults:
  - fault: kill-host
    hosts: [w1]
    from: after w1 released
  - fault: kill-host
    hosts: [w2]
    from: after w2 released
needs: {after: {grants: 1}}
expect:
  atomic: {outcome: safe, never: [over-limit]}
  slots: {outcome: safe, never: [over-limit]}
