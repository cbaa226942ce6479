name: single/payment-crash
about: the holder dies between its check and its charge; the next worker charges the order once the lease is over
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: payment, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 read
faults:
  - fault: kill-host
    hosts: [w1]
    from: after w1 read
needs: {after: {grants: 1}}
expect:
  none: {outcome: safe, findings: [orphan], never: [double-charge]}
