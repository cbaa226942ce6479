name: curator/old-session
about: w1 gets a new session while it acquires, but takes its node of the old session for the lock; w2 gets it, too
lock: {system: external, command: [chaos, host, curator], nodes: zookeeper, ttl: 6s}
hosts: 2
workload: {kind: counter, discipline: checks-lease, rounds: 3, work: 750ms}
guards: [none]
order:
  - w2 acquires after w1 released
  - w1 acquires 2 after w2 read
  - w1 checks 4 after w2 wrote 3
faults:
  - fault: delay # so that the next fault begins between the two answers
    hosts: [w1]
    latency: 250ms
    from: before w2 acquires
    until: after w2 wrote
  - fault: partition # w1 has its node, but gets no list of the nodes until its client gives up the session
    hosts: [w1]
    direction: replies
    from: before w2 writes
    for: 10400ms
    most: 12s
deadline: 60s
needs: {after: {grants: 1}}
expect:
  none: {outcome: violated, findings: [false-lease, stale-write, lost-update], may: [stale-holder]}
