about: the holder is paused for longer than its TTL
lock: {system: single, ttl: 300ms}      # one Redis server; or yours: {system: external, command: [python3, my_lock.py], nodes: 1, ttl: 1s}
hosts: 3                                # three lock clients: w1, w2 and w3
workload: {kind: counter, rounds: 3, work: 5ms, rest: 5ms}
guards: [none, fence]                   # one run with the lock alone, one with a fencing token
faults:
  - fault: pause-host                   # chaos list faults shows all
    hosts: [w1]
    from: after w1 read 2               # or: at 200ms, before w2 writes
    until: after w2 wrote               # or: for: 1s
needs: {during: {grants: 1}, after: {grants: 1}} # if the hosts get the lock less often, the run proves nothing
expect:
  none: {outcome: violated, findings: [stale-holder, stale-write, lost-update]}
  fence: {outcome: safe, refused: 1, never: [lost-update]}
