id: x_lockchaos-redisson-late-unlock
modified: 2026-12-29T00:00:00Z
summary: a delayed unlock deletes the lock that the same thread has taken again
details: >-
  All holds of a thread have one owner value. An unlock that arrives late can remove its next lock.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0, 3.43.0]
database_specific:
  kind: bug
  evidence: replay
  shows: [release-hits-next-hold]
  also: [lease, fair, read-write, fenced, spin, multi, redlock]
  form: watchdog
  search: true
  finding: double-grant
  change: >-
    Give each hold its own id, and let the unlock script compare it.
