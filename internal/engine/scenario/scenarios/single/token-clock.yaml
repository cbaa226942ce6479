name: single/token-clock
about: the token is the time of the worker, and w1's clock is a minute ahead; the fence refuses the next holder
lock: {system: single, ttl: 600ms, token: clock, clock_ahead: 1m}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence, version]
order:
  - w2 acquires after w1 released
  - w1 acquires 2 after w2 released 2
control: none # the clocks differ without a fault
expect:
  none: {outcome: violated, findings: [token-regression], never: [double-grant, stale-write, lost-update]}
  fence: {outcome: violated, findings: [token-regression, refused-holder], never: [double-grant, stale-write, lost-update]}
  version: {outcome: safe}
