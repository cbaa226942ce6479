id: x_lockchaos-python-redis-lock-lost-signal
modified: 2026-12-29T00:00:00Z
summary: a waiter misses the release
details: >-
  The holder releases between the refused SET of a waiter and its BLPOP. The signal is deleted at once, so
  the waiter sleeps until its timeout.
affected:
  - package: {ecosystem: PyPI, name: python-redis-lock}
    versions: [3.3.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.2.0}, {fixed: 3.4.0}]}
references:
  - {type: REPORT, url: "https://github.com/ionelmc/python-redis-lock/issues/71"}
  - {type: FIX, url: "https://github.com/ionelmc/python-redis-lock/commit/c1afd64"}
database_specific:
  kind: bug
  evidence: program
  shows: [wait-misses-wake-up]
  passes: [python-redis-lock@3.4.0]
  form: renew
