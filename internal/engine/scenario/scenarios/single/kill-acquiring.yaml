name: single/kill-acquiring
about: w1 takes the lock, but is killed before it gets the reply; the lock is free again when its TTL is over
lock: {system: single, ttl: 1s} # outlasts the five tries of w2 before the kill
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 5ms}
guards: [none]
order: [w2 acquires at 500ms]
faults:
  - fault: hold
    hosts: [w1]
    nodes: [n1]
    direction: replies
    from: before w1 acquires 2
    until: before w2 acquires 10
  - fault: kill-host
    hosts: [w1]
    from: before w2 acquires 5
deadline: 5s # otherwise w2 would wait for ever if the lock has no TTL
needs: {before: {grants: 1}, after: {attempts: 1}}
expect:
  none: {outcome: safe, findings: [orphan], never: [wedge, long-lease]}
