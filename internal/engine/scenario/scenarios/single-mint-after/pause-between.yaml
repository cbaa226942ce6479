name: single-mint-after/pause-between
about: w1's request for a token is delayed past the TTL; w1 then has a newer token than w2 and passes the fence
lock: {system: single-mint-after, ttl: 2s, read_timeout: 10s} # longer than the hold, so that the client does not repeat the command
hosts: 2
workload: {kind: counter, rounds: 1, writes: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read, version]
order:
  - w2 acquires at 3s
  # A round checks before it reads and before each write.
  - w2 checks 3 after w1 wrote
  - w2 checks 4 after w1 released
faults:
  - fault: hold
    hosts: [w1]
    nodes: [n1]
    direction: requests
    commands: [EVALSHA, EVAL]
    from: before w1 acquires
    until: after w2 wrote
needs: {during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [false-lease, stale-holder, stale-write, lost-update]}
  # The fence refuses the second write of w2, the real holder.
  fence: {outcome: violated, findings: [false-lease, stale-holder, stale-write, refused-holder], never: [lost-update]}
  fence-read: {outcome: violated, findings: [false-lease, stale-holder, stale-write, refused-holder], never: [lost-update]}
  version: {outcome: safe, findings: [false-lease, stale-holder, stale-write], never: [lost-update]}
