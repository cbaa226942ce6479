id: x_lockchaos-redisson-next-thread
modified: 2026-12-29T00:00:00Z
summary: the watchdog does not renew the lock for the next thread that takes it
details: >-
  A thread that has entered twice stays in the queue of the watchdog after it has left. The watchdog then
  renews for the wrong thread.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.45.1, 3.37.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.37.0}, {fixed: 3.46.0}]}
references:
  - {type: REPORT, url: "https://github.com/redisson/redisson/issues/6144"}
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/981d7332c"}
database_specific:
  kind: bug
  condition: a thread locks again while it holds the lock
  evidence: replay
  shows: [renewal-has-no-effect, renewal-outlives-release]
  search: true
  passes: [redisson@3.46.0]
  form: watchdog
  scenario: ./next-thread.scenario.yaml
  finding: stale-holder
