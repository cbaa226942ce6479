id: x_lockchaos-redisson-repeated-acquire
modified: 2026-12-29T00:00:00Z
summary: a resent acquire takes the lock twice, so the unlock leaves the key
details: >-
  The client sends an acquire again after a timeout. Both copies run, so the unlock leaves the key.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.36.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 3.37.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/85be4d67a"}
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-runs-twice]
  search: true
  passes: [redisson@3.37.0]
  also: [lease, fair, read-write, fenced, spin]
  form: watchdog
  scenario: ./repeated-acquire.scenario.yaml
  flags: [--option, timeout=1500ms]
  finding: orphan
  blame: library
  notes: The fix also changed the other forms, which were not run.
