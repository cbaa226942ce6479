name: single/watchdog-long-work
about: the work takes three TTLs; the watchdog extends the lease, so the lock is safe
lock: {system: single, ttl: 300ms, watchdog: true}
hosts: 2
workload: {kind: counter, rounds: 1, work: 900ms}
guards: [none, fence]
needs: {before: {grants: 2}}
expect:
  none: {outcome: safe}
  fence: {outcome: safe}
