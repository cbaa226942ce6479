id: x_lockchaos-redisson-released-thread
modified: 2026-12-30T00:00:00Z
summary: the watchdog keeps renewing for a thread that has already unlocked
details: >-
  The watchdog counts each acquire twice, so a thread stays in its list. The next thread of the client gets no
  renewals, and a key that an error has left never expires.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.17.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.17.1}, {fixed: 3.17.2}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/6ca90567c"}
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/1d796c14a"}
database_specific:
  kind: bug
  evidence: replay
  shows: [renewal-outlives-release]
  search: true
  also: [fair, read-write, spin]
  form: watchdog
  finding: false-lease
