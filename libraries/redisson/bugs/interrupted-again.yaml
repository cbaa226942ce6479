id: x_lockchaos-redisson-interrupted-again
modified: 2026-12-26T00:00:00Z
summary: an interrupted acquire again keeps the lock forever
details: >-
  The thread gets an exception, but its command takes the lock, and the watchdog renews it.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0, 3.46.0, 3.43.0]
database_specific:
  evidence: replay
  causes: [wedge-after-cancel, sleeping-waiter-after-cancel]
  also: [fair, read-write]
  form: watchdog
  search: true
  finding: wedge
  change: If the future of an acquire was cancelled, start no renewal when its reply comes, and send an unlock.
