name: redlock/extend-told
about: like setnx-on-extend, but without this option; w1 gets an error for its late extend, and writes nothing
lock: {system: redlock, ttl: 1500ms, watchdog: true}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 2ms, rest: 5ms}
guards: [none, version]
order:
  - w2 acquires after w1 acquired
  - w1 extends after w2 released
  - w1 checks 2 at 3s # by then w1 knows that it has lost the lock
control: none # the delay comes from order, so there is no fault to leave out
needs: {before: {grants: 2}}
expect:
  none: {outcome: safe, never: [silent-reacquire, double-grant, stale-holder, stale-write, lost-update]}
  version: {outcome: safe, never: [silent-reacquire, double-grant, stale-holder, stale-write, lost-update]}
