name: redlock/setnx-on-extend
about: w1's late extend takes the lock back after w2 had it, and w1 is not told; the cause is set_nx_on_extend
lock: {system: redlock, ttl: 1500ms, watchdog: true, set_nx_on_extend: true}
hosts: 2 # w2 releases long before its first extend
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 2ms, rest: 5ms}
guards: [none, version]
order:
  - w2 acquires after w1 acquired
  - w1 extends after w2 released
  - w1 checks 2 after w1 extended
control: none # the delay comes from order, so there is no fault to leave out
needs: {before: {grants: 2}}
expect:
  none: {outcome: violated, findings: [silent-reacquire, stale-write, lost-update], never: [double-grant, stale-holder]}
  version: {outcome: safe, findings: [silent-reacquire], never: [double-grant, stale-holder, lost-update], refused: 1}
