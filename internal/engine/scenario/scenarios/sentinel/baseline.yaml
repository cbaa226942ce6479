name: sentinel/baseline
about: no faults
lock: {system: sentinel, ttl: 2s}
hosts: 3
workload: {kind: counter, rounds: 5, work: 2ms, rest: 1ms}
guards: [none, fence]
needs: {before: {grants: 15}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
