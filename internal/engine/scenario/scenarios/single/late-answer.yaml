name: single/late-answer
about: the reply to w1's acquire arrives after the lease is over; a correct lock notices that and tries again
lock: {system: single, ttl: 300ms}
hosts: 2
workload: {kind: counter, rounds: 4, work: 5ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires at 200ms
faults:
  - fault: hold
    hosts: [w1]
    nodes: [n1]
    direction: replies
    from: before w1 acquires 2
    for: 600ms
expect:
  none: {outcome: safe, never: [false-lease, stale-holder]}
