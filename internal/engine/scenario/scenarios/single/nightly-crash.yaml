name: single/nightly-crash
about: a worker dies while it runs the nightly job; if the night is a unique key, nobody runs the job
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: nightly, rounds: 4, work: 5ms, rest: 5ms}
guards: [none, run-once]
order:
  - w2 acquires after w1 read
faults:
  - fault: kill-host
    hosts: [w1]
    from: after w1 wrote
needs: {after: {grants: 1}}
expect:
  none: {outcome: safe, findings: [orphan], never: [double-run, missed-run]}
  run-once: {outcome: safe, findings: [orphan, missed-run], never: [double-run]}
