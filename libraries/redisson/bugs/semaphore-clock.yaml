id: x_lockchaos-redisson-semaphore-clock
modified: 2026-12-29T00:00:00Z
summary: a worker whose clock is ahead takes a semaphore permit that is in use
details: >-
  `RPermitExpirableSemaphore` takes the end of each permit from the wall clock of its holder. Each acquire
  removes the permits that have ended by the clock of its own client.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
database_specific:
  kind: bug
  condition: the clocks of two clients differ by more than the remaining time of a lease
  evidence: replay
  shows: [lock-trusts-clock]
  finding: double-grant
  search: true
  form: semaphore
  workaround: Choose a lease that is longer than the work plus the largest difference between the clocks.
  change: Take the time from the server, with `TIME` in the scripts.
