name: single/token-from-the-same-script
about: like single-mint-after/pause-between, but one script does SET and INCR; it arrives late and gets no lock
lock: {system: single, ttl: 2s, read_timeout: 10s} # longer than the hold, so that the client does not repeat the command
hosts: 2
workload: {kind: counter, rounds: 1, writes: 2, work: 5ms, rest: 5ms}
guards: [none, fence, fence-read, version]
order:
  - w2 acquires at 3s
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
  none: {outcome: safe, never: [double-grant, stale-holder, stale-write, lost-update]}
  fence: {outcome: safe, never: [stale-holder, stale-write, lost-update, token-regression, refused-holder]}
  fence-read: {outcome: safe, never: [stale-holder, stale-write, lost-update, token-regression, refused-holder]}
  version: {outcome: safe, never: [stale-holder, stale-write, lost-update]}
