name: redis-py/reacquire
about: reacquire() of redis-py deletes a lock without a timeout, and returns True; w2 gets the lock while w1 works
lock: {system: external, command: [chaos, host, redis-py], nodes: 1, ttl: 1500ms, watchdog: true, settings: {timeout: 0}}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms}
guards: [none]
order:
  - w2 acquires after w1 extended
  - w1 checks 2 after w2 read
control: none # the cause is the library, so there is no fault to leave out
needs: {before: {grants: 2}}
expect:
  none: {outcome: violated, findings: [false-lease, stale-holder, stale-write, lost-update]}
