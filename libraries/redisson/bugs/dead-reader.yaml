id: x_lockchaos-redisson-dead-reader
modified: 2026-12-29T00:00:00Z
summary: a live reader renews the lease of a dead reader
details: >-
  The watchdog of a read lock renews the entries of all readers. A dead reader blocks writers for as long
  as others read, and for one more lease.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.3.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.8.1}, {fixed: 4.4.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/pull/7098"}
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/387dd9307"}
database_specific:
  kind: bug
  evidence: replay
  shows: [dead-reader-blocks-others]
  search: true
  passes: [redisson@4.6.1]
  form: read-write
  scenario: ./dead-reader.scenario.yaml
  finding: unavailable
