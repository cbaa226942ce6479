name: single/cut-waiting
about: w2 and w3 wait for the lock of w1, and their links break before they can cancel their requests
lock: {system: single, ttl: 3s}
hosts: 3
workload: {kind: counter, rounds: 1, writes: 2, work: 960ms, rest: 5ms}
guards: [none]
order:
  - w2 acquires after w1 read
  - w3 acquires after w1 wrote
faults:
  # A lock over ZooKeeper sends several requests. The delay makes their times known: the cut loses the fourth
  # request of w2, and the second or third of w3.
  - fault: delay
    hosts: [w2, w3]
    latency: 300ms
    from: before w1 acquires
    until: after w1 wrote 2
  - fault: partition
    hosts: [w2, w3]
    direction: requests
    from: before w1 writes 2
    for: 500ms
deadline: 20s
needs: {after: {grants: 2}}
expect:
  none: {outcome: safe}
