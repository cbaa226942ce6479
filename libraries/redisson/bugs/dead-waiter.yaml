id: x_lockchaos-redisson-dead-waiter
modified: 2026-12-29T00:00:00Z
summary: a dead waiter blocks a free fair lock
details: >-
  A waiter keeps its place in the queue for as long as it wanted to wait, also if it is dead or delayed.
  `lock()` keeps it for five minutes. The documentation promises 5 s for a dead waiter.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.13.3}]}
references:
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/a6bbb11bf"}
database_specific:
  kind: bug
  evidence: replay
  shows: [dead-waiter-blocks-others]
  form: fair
  search: true
  finding: lockout
  notes: >-
    Without a lease, `tryLock` counts its wait as milliseconds, whatever the unit. So a waiter that gives its
    time in seconds keeps its place only briefly.
  change: Give each place a short lease, which its waiter renews.
