name: redlock/streams-clock
about: the clock of the resource jumps forward; two slots expire too early, and a third stream starts
lock: {system: redlock, ttl: 2s}
hosts: 3
workload: {kind: sessions, rounds: 2, work: 5ms, rest: 5ms}
guards: [atomic, slots]
order:
  - w2 acquires after w1 released
  - w3 acquires after w2 released
  # w1 and w2 stream until w3 has tried to start.
  - w1 acquires 2 after w3 released
  - w2 acquires 2 after w3 released
faults:
  - fault: clock-jump
    nodes: [resource]
    by: 1m
    from: before w2 releases
needs: {before: {grants: 2}, after: {grants: 1}}
expect:
  atomic: {outcome: safe, never: [over-limit]}
  # The lock works, and the resource never counts more than two streams. But three devices hold a slot.
  slots: {outcome: violated, findings: [over-limit], never: [double-grant, stale-holder]}
