id: x_lockchaos-redisson-fair-clock
modified: 2026-12-30T00:00:00Z
summary: a client whose clock is ahead removes waiting clients from the queue of a fair lock
details: >-
  Each script removes the waiters whose time is over by the clock of its client. They miss the release, and
  sleep for up to a lease.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0, 3.32.0]
database_specific:
  kind: bug
  condition: the clocks of two clients differ by more than a lease
  evidence: replay
  shows: [lock-trusts-clock]
  finding: sleeping-waiter
  search: true
  form: fair
  workaround: Keep the clocks synchronized, or use the ordinary lock instead of the fair lock.
  change: Take the time from the server, with `TIME` in the scripts.
