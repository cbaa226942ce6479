id: x_lockchaos-redisson-repeated-unlock
modified: 2026-12-29T00:00:00Z
summary: an unlock that the client sends twice wrongly reports a lost lock
details: >-
  The reply to `unlock` is late, so the client sends it again. The copy finds no key, and the holder gets
  `IllegalMonitorStateException`. After a re-entry, the copy frees a lock that its thread still holds.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.23.5]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 3.24.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/2669597d8"}
database_specific:
  kind: bug
  evidence: program
  shows: [release-runs-twice]
  passes: [redisson@3.27.2]
  also: [lease, fair, read-write, fenced, spin, multi]
  form: watchdog
  notes: >-
    To see it, pause the server for 5 s just before the unlock. The fix also changed the other forms,
    which were not run.
