name: single-mint-before/pause-between
about: w1 gets its token first, but the lock after w2; the fence refuses w1, because its token is lower
lock: {system: single-mint-before, ttl: 5s, read_timeout: 10s} # longer than the hold, so that the client does not repeat the command
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read, version]
order:
  - w1 acquires after w2 released # by then the server knows the token script
  - w2 acquires 2 at 3s
  - w2 acquires 4 after w1 acquired # otherwise w2 could take the lock again before the SET of w1
faults:
  # Holds the reply to w1's first command, which requests the token.
  - fault: hold
    hosts: [w1]
    nodes: [n1]
    direction: replies
    from: before w1 acquires
    until: after w2 released 2 # two more rounds of w2
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  # Both acquires were open at the same time, so the lower token alone is no
  # token-regression. The finding is that the fence refuses the real holder.
  none: {outcome: safe, never: [double-grant, stale-holder, stale-write, lost-update]}
  fence: {outcome: safe, findings: [refused-holder], never: [stale-write, lost-update]}
  fence-read: {outcome: safe, findings: [refused-holder], never: [stale-write, lost-update]}
  version: {outcome: safe, never: [stale-write, lost-update]}
