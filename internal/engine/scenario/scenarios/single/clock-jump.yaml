name: single/clock-jump
about: the server's clock jumps forward by a TTL while w1 holds the lock, so the lock expires too early
lock: {system: single, ttl: 2s}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence, version]
order:
  - w2 acquires after w1 acquired
  - w1 checks 2 after w2 wrote
faults:
  - fault: clock-jump
    nodes: [n1]
    by: 2s
    from: after w1 read
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  # A lock that keeps its expiry by the clocks of the hosts is not affected. Then w1 works past its lease.
  none: {outcome: violated, findings: [double-grant/early-expiry, stale-write, lost-update], may: [stale-holder]}
  # The token counter has no TTL, so the next holder gets a higher token.
  fence: {outcome: safe, findings: [double-grant/early-expiry], never: [stale-write, lost-update], refused: 1}
  version: {outcome: safe, findings: [double-grant/early-expiry], never: [lost-update], refused: 1}
