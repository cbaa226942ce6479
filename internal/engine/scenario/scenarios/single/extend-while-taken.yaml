name: single/extend-while-taken
about: w1 extends while w2 has the lock; a correct lock does not change w2's lease, and returns an error
lock: {system: single, ttl: 1500ms, watchdog: true}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 2ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
  - w1 extends after w2 read
  - w2 checks 2 at 2300ms # until then w2 has the lock
  - w1 checks 2 at 3s # by then w1 knows that it has lost the lock
control: none # the delay comes from order, so there is no fault to leave out
needs: {before: {grants: 2}}
expect:
  none: {outcome: safe, never: [foreign-extend, silent-reacquire, stale-holder, stale-write, lost-update]}
