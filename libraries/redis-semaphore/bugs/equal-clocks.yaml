id: x_lockchaos-redis-semaphore-equal-clocks
modified: 2026-12-29T00:00:00Z
summary: a worker whose clock is ahead takes a semaphore permit that is in use
details: >-
  Each client stamps its permit with its own wall clock, and removes the permits that look too old by that clock.
affected:
  - package: {ecosystem: npm, name: redis-semaphore}
    versions: [5.8.0]
database_specific:
  kind: limit
  documented: >-
    The README of redis-semaphore says that `lockTimeout` must be longer than the difference between the
    clients' clocks.
  condition: the clocks of two clients differ by more than the remaining time of a lease
  evidence: replay
  shows: [lock-trusts-clock]
  finding: double-grant
  search: true
  form: semaphore
  workaround: Keep the difference between the clocks far below `lockTimeout` minus `refreshInterval`.
