id: x_lockchaos-redisson-lost-key-again
modified: 2026-12-30T00:00:00Z
summary: a failed renewal for one thread also stops the renewals for the next thread that takes the lock
details: >-
  The server loses the key, and another thread of the client takes the lock. The renewal for the first thread
  fails, and the watchdog drops all threads.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.37.0, 3.27.2, 3.16.3]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.16.1}, {fixed: 3.44.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/597d604a3"}
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/eb74e2463"}
database_specific:
  kind: bug
  condition: two threads of one client use the lock
  evidence: replay
  shows: [renewal-stops-early]
  search: true
  also: [fair]
  form: watchdog
  finding: false-lease
