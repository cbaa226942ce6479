id: x_lockchaos-redisson-dead-waiter
modified: 2026-12-26T00:00:00Z
summary: a dead waiter blocks a free fair lock
details: >-
  A waiter keeps its place in the queue for as long as it wanted to wait, also if it is dead or delayed.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
database_specific:
  evidence: replay
  causes: [lockout-after-death, lockout-in-dead-holder, sleeping-waiter-after-death, sleeping-waiter-after-late-acquire]
  form: fair
  search: true
  finding: lockout
  change: Give each place a short lease, which its waiter renews.
