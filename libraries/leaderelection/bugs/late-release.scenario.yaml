name: leaderelection-release/late-release
about: w1 is cut off while it leads, and w2 takes over; w1 gives up, and releases the lease of w2
lock: {system: external, command: [chaos, host, leaderelection-release], nodes: kube-apiserver, ttl: 3s}
hosts: 3
workload: {kind: counter, rounds: 1, work: 5ms}
guards: [none]
order:
  - w2 acquires after w1 acquired
  - w3 acquires after w2 acquired
  - w1 checks 2 at 6s
  - w2 checks 2 at 6s
faults:
  - fault: hold
    hosts: [w1]
    nodes: [n1]
    direction: requests
    from: after w1 read
    until: after w2 read
needs: {before: {grants: 1}, during: {grants: 1}}
expect:
  none: {outcome: violated, findings: [foreign-release], may: [double-grant, silent-reacquire, stale-holder, stale-write, lost-update]}
