name: single/late-expire
about: the PEXPIRE of w1 arrives when w2 has the lock; a correct extend checks the owner in the same step
lock: {system: single, ttl: 300ms, watchdog: true}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 1, work: 400ms, rest: 5ms}
guards: [none]
order: [w2 acquires after w1 acquired]
faults:
  - fault: hold # has no effect if the lock extends with a script
    hosts: [w1]
    nodes: [n1]
    direction: requests
    commands: [PEXPIRE, EXPIRE, PEXPIREAT, EXPIREAT, SET, GETEX]
    optional: true
    from: after w1 acquired
    until: after w2 acquired
needs: {before: {grants: 1}, after: {attempts: 0}}
expect:
  none: {outcome: safe, never: [foreign-extend, silent-reacquire, double-grant]}
