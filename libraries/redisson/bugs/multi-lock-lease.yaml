id: x_lockchaos-redisson-multi-lock-lease
modified: 2026-12-26T00:00:00Z
summary: a multi lock sets leases without a look at the owner
details: >-
  A waiting `tryLock` takes each lock for twice its wait, and then sets the lease with a plain `PEXPIRE`.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0]
database_specific:
  evidence: replay
  causes: [long-lease, foreign-extend-in-acquire, foreign-extend-in-reenter, foreign-release-in-acquire, wedge-after-death, lockout-after-death, sleeping-waiter-after-death, sleeping-waiter-after-repeated-acquire]
  also: [redlock]
  form: multi
  search: true
  finding: long-lease
  change: >-
    Set the final lease with a script that compares the owner, and fail if a lock is gone.
