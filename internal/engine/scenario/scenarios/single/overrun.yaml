name: single/overrun
about: w1 works past its TTL; its release compares the owner first, so it does not delete the lock of w2
lock: {system: single, ttl: 500ms}
hosts: 3
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence-read]
order:
  - w2 acquires after w1 acquired
  - w3 acquires after w1 released
  - w1 checks 2 after w2 read
  - w2 checks 2 after w1 released
expect:
  none:
    outcome: violated
    findings: [stale-holder, stale-write, lost-update]
    never: [foreign-release, double-grant]
  fence-read:
    outcome: safe
    findings: [stale-holder]
    never: [foreign-release, double-grant, stale-write, lost-update]
    refused: 1
