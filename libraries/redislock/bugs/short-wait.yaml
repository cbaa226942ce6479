id: x_lockchaos-redislock-short-wait
modified: 2026-12-29T00:00:00Z
summary: a waiter gives up after one TTL, even if it was told to wait longer
details: >-
  `Obtain` stops its retries after the TTL, even if the deadline of its context is later.
affected:
  - package: {ecosystem: Go, name: github.com/bsm/redislock}
    versions: [0.7.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 0.7.0}, {fixed: 0.7.2}]}
references:
  - {type: FIX, url: "https://github.com/bsm/redislock/commit/050e802"}
database_specific:
  kind: bug
  evidence: program
  shows: [wait-ends-early]
  passes: [redislock@0.7.2]
  form: obtain
