id: x_lockchaos-redisson-multi-lock-units
modified: 2026-12-29T00:00:00Z
summary: a multi lock turns a lease of 10 s into 10,000 s
details: >-
  `lock(10, SECONDS)` converts its lease to milliseconds again in each round of its wait.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.25.1}]}
references:
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/ef2f16b25"}
database_specific:
  kind: bug
  condition: the acquire waits several seconds for the lock
  evidence: replay
  shows: [acquire-mixes-units]
  form: multi
  also: [redlock]
  search: true
  finding: long-lease
  workaround: Pass the lease in `MILLISECONDS`.
  change: Convert the lease once, before the loop.
