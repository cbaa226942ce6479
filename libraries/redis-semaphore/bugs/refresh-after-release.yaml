id: x_lockchaos-redis-semaphore-refresh-after-release
modified: 2026-12-29T00:00:00Z
summary: a refresh that overlaps the release wrongly reports a lost lock
details: >-
  A release overtakes a refresh that must first load its script. The refresh raises `LostLockError`, which
  by default ends the process.
affected:
  - package: {ecosystem: npm, name: redis-semaphore}
    versions: [5.5.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 5.5.1}]}
references:
  - {type: FIX, url: "https://github.com/swarthy/redis-semaphore/commit/96c2b48"}
database_specific:
  kind: bug
  evidence: program
  passes: [redis-semaphore@5.5.1]
  form: mutex
  notes: >-
    The server must know the script of the release, but not that of the refresh. Pause it while both are
    sent.
