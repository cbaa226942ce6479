name: single-mint-before/overrun
about: w2 has the higher token and works past its TTL; w1 gets the lock with a lower token, and both pass the fence
lock: {system: single-mint-before, ttl: 500ms, read_timeout: 10s} # longer than the hold, so that the client does not repeat the command
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read, version]
order:
  - w1 acquires after w2 released # by then the server knows the token script
  - w2 acquires 2 at 2s
  # Each round checks twice: before it reads and before it writes.
  - w2 checks 4 after w1 released
  - w1 acquires 2 after w2 released 2 # otherwise a newer token of w1 could stop the write of w2
faults:
  # Holds the reply to w1's first command, which requests the token.
  - fault: hold
    hosts: [w1]
    nodes: [n1]
    direction: replies
    from: before w1 acquires
    for: 5s # until w2's lease is over
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, lost-update], never: [double-grant]}
  fence: {outcome: violated, findings: [stale-write, lost-update], never: [double-grant]}
  # The fence refuses w1's read, because its token is lower.
  fence-read: {outcome: safe, never: [lost-update]}
  version: {outcome: safe, never: [lost-update]}
