id: x_lockchaos-redisson-interrupted-again
modified: 2026-12-29T00:00:00Z
summary: since 3.20.1, an interrupted acquire again keeps the lock forever
details: >-
  The thread gets an exception, but its command takes the lock, and the watchdog renews it.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0, 3.46.0, 3.43.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.20.1}]}
references:
  - {type: REPORT, url: "https://github.com/redisson/redisson/issues/7272"}
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/65320f76f"}
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-outlives-cancel]
  also: [fair, read-write]
  form: watchdog
  search: true
  finding: wedge
  notes: Since 3.20.1, a second future wraps the acquire, and does not pass a cancellation on.
  change: If the future of an acquire was cancelled, start no renewal when its reply comes, and send an unlock.
  workaround: Give the lock a fixed lease, or do not interrupt a thread while it acquires the lock.
  option: kind=lease
