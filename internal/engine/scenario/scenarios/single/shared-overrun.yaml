name: single/shared-overrun
about: w1 works past its TTL, and another thread of its program gets the lock; w1 must not remove it
lock: {system: single, ttl: 500ms}
hosts: 3
threads: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
  - w3 acquires after w1 released
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 released
control: none
expect:
  none:
    outcome: violated
    findings: [stale-holder, stale-write, lost-update]
    never: [foreign-release, double-grant]
