name: single/fence-on-write-only
about: w1's late write arrives between the read and the write of w2; a fence that checks only writes accepts it
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read, version, atomic]
order:
  # Each round checks twice: before it reads and before it writes.
  - w2 acquires after w1 acquired
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 wrote
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, lost-update]}
  # The fence has not seen a write with w2's token yet, so it accepts w1's write.
  fence: {outcome: violated, findings: [stale-holder, stale-write, lost-update]}
  fence-read: {outcome: safe, findings: [stale-holder], never: [stale-write, lost-update], refused: 1}
  version: {outcome: safe, findings: [stale-holder], never: [lost-update]}
  atomic: {outcome: safe, findings: [stale-holder], never: [lost-update]}
