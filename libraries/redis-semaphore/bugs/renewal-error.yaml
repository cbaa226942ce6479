id: x_lockchaos-redis-semaphore-renewal-error
modified: 2026-12-29T00:00:00Z
summary: an error during a renewal crashes the process
details: >-
  A timer runs the renewal, and nothing catches its error. Node ends on the unhandled rejection.
affected:
  - package: {ecosystem: npm, name: redis-semaphore}
    versions: [5.8.0, 5.3.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}]}
database_specific:
  kind: bug
  evidence: replay
  shows: [process-crashes]
  also: [semaphore]
  search: true
  form: mutex
  scenario: ./renewal-error.scenario.yaml
  lock: none
  finding: orphan
  blame: holder
  notes: Versions before 4.0.0 were not examined.
  change: >-
    Catch the error in the timer of the refresh. Try again while the lease lasts, and then call
    `onLockLost`.
