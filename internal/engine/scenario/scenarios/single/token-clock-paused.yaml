name: single/token-clock-paused
about: like token-clock; w1 is paused past its lease, and the fence lets its late write pass
lock: {system: single, ttl: 600ms, token: clock, clock_ahead: 1m}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms}
guards: [none, fence, version]
order:
  - w2 acquires after w1 read
faults:
  - fault: pause-host
    hosts: [w1]
    from: after w1 read
    until: after w2 wrote
needs: {during: {grants: 1}}
control: none # the clocks differ without a fault
expect:
  none: {outcome: violated, findings: [token-regression, stale-holder, stale-write, lost-update]}
  fence: {outcome: violated, findings: [token-regression, stale-holder, stale-write, lost-update]}
  version: {outcome: safe, findings: [stale-holder], never: [stale-write, lost-update], refused: 1}
