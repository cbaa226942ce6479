id: x_lockchaos-redis-semaphore-late-loss
modified: 2026-12-29T00:00:00Z
summary: a holder learns too late that it has lost the lock
details: >-
  `onLockLost` is called only after a reply. A holder whose refresh gets none goes on beyond its lease.
affected:
  - package: {ecosystem: npm, name: redis-semaphore}
    versions: [5.8.0]
database_specific:
  kind: bug
  condition: ioredis has no short `commandTimeout`
  evidence: replay
  shows: [loss-goes-unnoticed]
  also: [semaphore, redlock]
  form: mutex
  search: true
  finding: false-lease
  change: >-
    Start a timer with each lease, and call `onLockLost` when it ends.
