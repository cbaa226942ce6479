name: single/nightly
about: a worker is stopped during the nightly job; another runs it too, unless the night is a unique key
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: nightly, rounds: 4, work: 5ms, rest: 5ms}
guards: [none, run-once]
order:
  - w2 acquires after w1 read
  - w2 checks 5 after w1 wrote 2 # otherwise w2 would run the next night first
faults:
  - fault: pause-host
    hosts: [w1]
    from: after w1 wrote
    until: after w2 wrote 2
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: safe, findings: [stale-holder, stale-write, double-run], never: [missed-run]}
  run-once: {outcome: safe, findings: [stale-holder], never: [double-run, missed-run]}
