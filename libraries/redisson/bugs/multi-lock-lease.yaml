id: x_lockchaos-redisson-multi-lock-lease
modified: 2026-12-29T00:00:00Z
summary: a multi lock sets leases without a look at the owner
details: >-
  A waiting `tryLock` takes each lock for twice its wait, and then sets the lease with a plain `PEXPIRE`.
  It ignores the reply. A rival that has read the first lease sleeps for that long.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
database_specific:
  kind: bug
  condition: the call has a lease time
  evidence: replay
  causes: [long-lease, foreign-extend-in-acquire, foreign-extend-in-reenter, foreign-extend-in-background, foreign-release-in-acquire, false-lease-in-late-acquire, orphan-after-repeated-acquire, wedge-after-death, lockout-after-death, sleeping-waiter, sleeping-waiter-after-death, sleeping-waiter-after-cancel, sleeping-waiter-after-repeated-acquire, sleeping-waiter-after-failed-acquire, sleeping-waiter-after-failed-renewal]
  also: [redlock]
  form: multi
  search: true
  finding: long-lease
  change: >-
    Set the final lease with a script that compares the owner, and fail if a lock is gone.
