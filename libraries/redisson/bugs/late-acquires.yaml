id: x_lockchaos-redisson-late-acquires
modified: 2026-12-29T00:00:00Z
summary: acquires that timed out count as re-entries, so the unlock leaves the key
details: >-
  A hung node runs them later, with the same owner. The next unlock succeeds, but leaves the key.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0, 3.43.0, 3.36.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-outlives-error]
  also: [lease, read-write, spin]
  search: true
  form: watchdog
  scenario: ./late-acquires.scenario.yaml
  flags: [--option, timeout=1s]
  finding: orphan
  blame: library
  change: >-
    Give each acquire an id, as the unlock has one, and let the script ignore an id that it has seen. After
    a timeout, send an unlock for that id.
  workaround: Use a short TTL, so that the leftover key expires soon.
