id: x_lockchaos-python-redis-lock-no-daemon
modified: 2026-12-29T00:00:00Z
summary: if the lock is never released, its renewal thread keeps the process and the lock alive
details: >-
  The thread of `auto_renewal` is no daemon. If the main thread ends while a global variable has the lock,
  the process stays and renews it.
affected:
  - package: {ecosystem: PyPI, name: python-redis-lock}
    versions: [4.0.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}, {fixed: 4.0.1}]}
references:
  - {type: FIX, url: "https://github.com/ionelmc/python-redis-lock/commit/8a8cb18"}
database_specific:
  kind: bug
  condition: >-
    `auto_renewal` is on
  evidence: program
  shows: [renewal-outlives-program]
  passes: [python-redis-lock@4.0.1]
  form: renew
