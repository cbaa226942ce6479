name: single/gift-card-crash
about: a shop dies before it uses a gift card; the next one waits until the lease is over, and no money is lost
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: gift-card, rounds: 3, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 read
faults:
  - fault: kill-host
    hosts: [w1]
    from: after w1 read
needs: {after: {grants: 1}}
expect:
  none: {outcome: safe, findings: [orphan], never: [overdrawn, redeemed-twice]}
