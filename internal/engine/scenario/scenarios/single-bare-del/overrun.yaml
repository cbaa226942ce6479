name: single-bare-del/overrun
about: a worker works past its TTL, and its release then deletes the lock of w2
lock: {system: single-bare-del, ttl: 500ms}
hosts: 3
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence-read]
order:
  - w2 acquires after w1 acquired
  - w3 acquires after w1 released
  - w1 checks 2 after w2 read
  - w2 checks 2 after w3 read
expect:
  none:
    outcome: violated
    findings: [foreign-release, double-grant/foreign-release, stale-holder, stale-write, lost-update]
    may: [double-grant] # one wrong DEL leads to the next
  fence-read:
    outcome: safe
    findings: [foreign-release, double-grant/foreign-release, stale-holder]
    never: [lost-update]
    refused: 1
