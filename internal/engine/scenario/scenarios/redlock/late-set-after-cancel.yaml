name: redlock/late-set-after-cancel
about: w1 gives up an acquire, but its SET commands arrive later; nobody holds the lock until the TTL is over
lock: {system: redlock, ttl: 2s, timeout_factor: 0.5, acquire_timeout: 200ms, context_timeout: true, max_retries: -1}
hosts: 2
workload: {kind: counter, rounds: 1, work: 5ms, rest: 5ms, retry: 20ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
faults:
  - fault: hold
    hosts: [w1]
    nodes: [n1, n2, n3]
    direction: requests
    commands: [SET]
    from: before w1 acquires
    until: before w1 acquires # its next acquire
needs: {during: {attempts: 1}, after: {grants: 2}}
expect:
  none: {outcome: safe, findings: [orphan], never: [double-grant, wedge]}
