id: x_lockchaos-redisson-lost-key
modified: 2026-12-29T00:00:00Z
summary: after one thread has lost the lock, the next thread's lock is not renewed
details: >-
  The key is gone, but its thread has not unlocked yet. Another thread of the client takes the lock, and
  the watchdog does not renew it.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.16.0]
references:
  - {type: REPORT, url: "https://github.com/redisson/redisson/issues/3712"}
database_specific:
  kind: bug
  evidence: replay
  shows: [renewal-never-starts]
  form: watchdog
  search: true
  finding: false-lease
  workaround: Version 3.16.1 has the fix.
