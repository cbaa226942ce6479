id: x_lockchaos-redis-semaphore-late-refresh
modified: 2026-12-29T00:00:00Z
summary: a refresh silently retakes a lost lock
details: >-
  If the key is gone, the refresh creates it. The holder never learns that another process had the lock in
  between.
affected:
  - package: {ecosystem: npm, name: redis-semaphore}
    versions: [5.3.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}, {fixed: 5.3.1}]}
references:
  - {type: REPORT, url: "https://github.com/swarthy/redis-semaphore/issues/175"}
  - {type: FIX, url: "https://github.com/swarthy/redis-semaphore/commit/3f70489"}
database_specific:
  kind: bug
  evidence: replay
  shows: [renewal-retakes-lock]
  search: true
  passes: [redis-semaphore@5.3.1]
  form: mutex
  scenario: ./late-refresh.scenario.yaml
  finding: silent-reacquire
