id: x_lockchaos-redisson-multi-lock-expiry
modified: 2026-12-29T00:00:00Z
summary: all callers get the same multi lock at once
details: >-
  With a lease time and no time to wait, `RedissonMultiLock` sets a negative expiry, which deletes the
  keys.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.11.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.1.0}, {fixed: 3.11.1}]}
references:
  - {type: REPORT, url: "https://github.com/redisson/redisson/issues/2172"}
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/d7b029327"}
database_specific:
  kind: bug
  condition: "`tryLock` is called with a lease time but without a wait time"
  evidence: replay
  shows: [acquire-claims-too-much]
  search: true
  passes: [redisson@3.11.1]
  form: multi
  scenario: single/baseline
  flags: [--guard, none]
  finding: lost-update
