name: single/delayed-write
about: w1 checks its lease and writes, but the write is delayed past the TTL and arrives after a write of w2
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence, version, atomic]
faults:
  - fault: hold
    hosts: [w1]
    nodes: [resource]
    direction: requests
    from: before w1 writes 2
    until: after w2 wrote
needs: {before: {grants: 2}, during: {grants: 1}, after: {grants: 1}}
expect:
  # w1 checked its lease before it wrote, but that did not help.
  none: {outcome: violated, findings: [stale-write, lost-update], never: [stale-holder]}
  fence: {outcome: safe, never: [stale-write, lost-update], refused: 1}
  version: {outcome: safe, never: [lost-update], refused: 1}
  atomic: {outcome: safe, findings: [stale-write], never: [lost-update]}
