name: single-set-then-expire/crash-between
about: w1 is killed between SET NX and PEXPIRE; the lock has no TTL, so nobody ever gets it again
lock: {system: single-set-then-expire, ttl: 400ms}
hosts: 2
workload: {kind: counter, rounds: 2, work: 5ms, rest: 100ms} # so that w1 finds the lock free
guards: [none]
order: [w1 acquires after w2 released 3]
faults:
  # w1's SET NX arrives, but the reply is lost.
  - fault: partition
    hosts: [w1]
    nodes: [n1]
    direction: replies
    from: after w2 released 2
    until: before w2 acquires 20
  - fault: kill-host
    hosts: [w1]
    from: before w2 acquires 10
deadline: 2500ms # otherwise w2 would wait for ever
needs: {before: {grants: 2}, during: {attempts: 3}, after: {attempts: 3}}
expect:
  none: {outcome: safe, findings: [wedge]}
