name: sentinel/planned-failover
about: the old master accepts writes for a while after SENTINEL FAILOVER; w2 still uses it and gets the lock there
lock: {system: sentinel, ttl: 2s}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 50ms}
guards: [none, fence]
order:
  - w1 acquires after w2 released
  - w2 acquires 2 after w1 acquired 2
  - w1 checks 4 after w2 read 2
  - w2 checks 4 after w1 wrote 2
faults:
  - fault: partition
    hosts: [w2]
    nodes: [s1, s2, s3]
    from: after w1 released
    until: after w2 released 2
  - fault: failover
    how: command
    from: after w1 released
    until: after w2 released 2
  # After the reset, w1 asks the Sentinels for the master. w2 keeps its connection to the old master.
  - fault: reset
    hosts: [w1]
    nodes: [n1]
    from: after w1 released
    optional: true
needs: {before: {grants: 2}, during: {grants: 2}, after: {grants: 1}}
expect:
  none:
    outcome: violated
    findings: [double-grant/split, token-regression, stale-write, lost-update]
  # Each master counts its own tokens, so both holders have the same token.
  fence: {outcome: violated, findings: [double-grant/split, token-regression], never: [lost-update], may: [stale-write]}
