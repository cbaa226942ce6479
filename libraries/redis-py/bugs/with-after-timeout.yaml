id: x_lockchaos-redis-py-with-after-timeout
modified: 2026-12-29T00:00:00Z
summary: a `with` block runs without the lock after the wait has timed out
details: >-
  `with lock:` ignores that the wait has timed out.
affected:
  - package: {ecosystem: PyPI, name: redis}
    versions: [2.10.6]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 2.10.0}, {fixed: 3.0.0}]}
references:
  - {type: REPORT, url: "https://github.com/redis/redis-py/issues/621"}
  - {type: FIX, url: "https://github.com/redis/redis-py/commit/c99d2b98"}
database_specific:
  kind: bug
  condition: the lock has a `blocking_timeout`
  evidence: replay
  shows: [acquire-claims-too-much]
  search: true
  passes: [redis-py@3.0.0]
  form: with
  scenario: single/baseline
  flags: [--guard, none]
  finding: no-grant
