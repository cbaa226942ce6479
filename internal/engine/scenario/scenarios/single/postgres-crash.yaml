name: single/postgres-crash
about: the counter's PostgreSQL server restarts twice, the second time while a reply is on its way
worlds: [local]
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 3, work: 5ms, rest: 5ms}
resource: postgres
guards: [none, fence-read, version]
order:
  - w2 acquires after w1 read 2
faults:
  - fault: restart-node
    nodes: [resource]
    from: after w1 wrote
  # w1's write succeeds, but its reply arrives after the next restart. By then w2
  # has the lock, and must read the value that w1 wrote.
  - fault: hold
    hosts: [w1]
    nodes: [resource]
    direction: replies
    from: before w1 writes 2
    until: after w2 read
  - fault: restart-node
    nodes: [resource]
    from: after w2 acquired
needs: {before: {grants: 1}, during: {grants: 1}, after: {grants: 1}}
expect:
  none: {outcome: safe, never: [lost-update, stale-write]}
  fence-read: {outcome: safe, never: [lost-update, stale-write]}
  version: {outcome: safe, never: [lost-update, stale-write]}
