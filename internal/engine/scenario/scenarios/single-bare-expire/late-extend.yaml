name: single-bare-expire/late-extend
about: a worker works past its TTL, extends the lock of w2, and believes that the lock is its own
lock: {system: single-bare-expire, ttl: 1500ms, watchdog: true}
hosts: 2
workload: {kind: counter, rounds: 1, work: 2ms, rest: 5ms}
guards: [none, fence-read, version]
order:
  - w2 acquires after w1 acquired
  - w1 extends after w2 read
  - w1 checks 2 after w1 extended
  - w2 checks 2 after w1 extended
control: none # the delay comes from order, so there is no fault to leave out
needs: {before: {grants: 2}}
expect:
  none: {outcome: violated, findings: [foreign-extend, stale-holder, stale-write, lost-update]}
  fence-read: {outcome: safe, findings: [foreign-extend, stale-holder], never: [lost-update], refused: 1}
  version: {outcome: safe, findings: [foreign-extend, stale-holder], never: [lost-update]}
