name: redislock/late-answer
about: the reply to w1's acquire arrives after the lease is over, but the library does not check the time
lock: {system: redislock, ttl: 300ms}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, version]
order:
  - w2 acquires at 1s # no event shows that the SET of w1 has arrived
  # Both have read before either writes, so one update is lost.
  - w2 checks 24 after w1 read 2
  - w1 checks 4 after w2 wrote 12
faults:
  - fault: hold
    hosts: [w1]
    nodes: [n1]
    direction: replies
    from: before w1 acquires 2
    until: after w2 acquired 12
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [false-lease, stale-holder, stale-write, lost-update]}
  version: {outcome: safe, findings: [false-lease, stale-holder], never: [lost-update]}
