name: single/sliced-replies
about: each reply arrives in pieces of a few bytes; a client that reads only once gets half a reply
lock: {system: single, ttl: 2s}
hosts: 2
workload: {kind: counter, rounds: 4, work: 5ms, rest: 5ms}
guards: [none]
order: [w2 acquires after w1 acquired]
faults:
  - fault: toxic
    type: slicer
    attributes: {average_size: 2, delay: 500}
    from: before w1 acquires
    until: after w1 released 3
needs: {during: {grants: 3}, after: {grants: 1}}
expect:
  none: {outcome: safe}
