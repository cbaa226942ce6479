name: sentinel/wait-one
about: w1 waits until one replica has its lock, which is n2; then n3 becomes the master, without the lock
lock: {system: sentinel, ttl: 10s, wait: 1, wait_checked: true, wait_timeout: 500ms}
nodes: {prefer: n3}
hosts: 2
workload: {kind: counter, rounds: 6, work: 5ms, rest: 5ms}
guards: [none, fence]
# The failover comes at w1's sixth grant. The new master refuses w2 until a replica
# follows it, and each refused try uses a token. w2's token must stay below w1's.
order:
  - w2 acquires after w1 checked 11
  - w1 checks 12 after w2 read
  - w2 checks 2 after w1 wrote 6
faults:
  - fault: cut-replication
    nodes: [n3]
    from: before w1 acquires
    until: after w2 released
  - fault: failover
    how: kill
    from: after w1 acquired 6
    until: after w2 released
needs: {during: {grants: 7}, after: {grants: 1}}
expect:
  none:
    outcome: violated
    findings: [double-grant/state-loss, token-regression, stale-write, lost-update]
  fence: {outcome: violated, findings: [double-grant/state-loss, token-regression], may: [stale-write, lost-update]}
