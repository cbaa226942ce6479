name: single/abilities-kill-holder
about: the holder is killed after it has entered again; workers that can wait get no signal, and must still go on
lock: {system: single, ttl: 1s}
hosts: 3
workload: {kind: counter, rounds: 2, work: 5ms, rest: 50ms, wait: 4s, reenter: true, readers: [w3], if_announced: true}
guards: [none]
order:
  - w2 acquires after w1 acquired
  - w3 acquires after w1 acquired
faults:
  - fault: kill-host
    hosts: [w1]
    from: after w1 read
needs: {before: {grants: 1}, after: {grants: 2}}
expect:
  none: {outcome: safe, may: [orphan]}
