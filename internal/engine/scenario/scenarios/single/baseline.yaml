name: single/baseline
about: no faults
lock: {system: single, ttl: 1s}
hosts: 3
workload: {kind: counter, rounds: 8, work: 2ms, rest: 1ms}
guards: [none, fence, fence-read, version, atomic]
needs: {before: {grants: 24}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
  fence-read: {outcome: safe}
  version: {outcome: safe}
  atomic: {outcome: safe}
