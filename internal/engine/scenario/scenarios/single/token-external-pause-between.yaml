name: single/token-external-pause-between
about: w1's token arrives after the TTL; w1 checks the time and does not use the lock
lock: {system: single, ttl: 2s, token: external, read_timeout: 10s} # longer than the hold, so that the client does not repeat the command
hosts: 2
workload: {kind: counter, rounds: 1, writes: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read]
order:
  - w2 acquires at 3s
faults:
  - fault: hold
    hosts: [w1]
    nodes: [tokens]
    direction: requests
    from: before w1 acquires
    until: after w2 wrote
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  # Without this check, w1 would use the newer token, as in single-mint-after/pause-between.
  none: {outcome: safe, never: [double-grant, stale-holder, stale-write, lost-update]}
  fence: {outcome: safe, never: [double-grant, stale-holder, stale-write, lost-update, token-regression, refused-holder]}
  fence-read: {outcome: safe, never: [double-grant, stale-holder, stale-write, lost-update, token-regression, refused-holder]}
