id: x_lockchaos-redisson-unsynced-acquire
modified: 2026-12-30T00:00:00Z
summary: an acquire fails because no replica confirmed it, but leaves its key behind
details: >-
  The acquire throws if WAIT reports too few replicas, but does not unlock. The next acquire of its thread
  counts as a re-entry, so the unlock leaves the key.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.17.1, 3.27.2, 3.37.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.16.7}, {fixed: 3.20.0}, {introduced: 3.25.0}, {fixed: 3.47.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/ec2e41ab3"}
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/f2b6ad849"}
database_specific:
  kind: bug
  condition: the server has replicas
  evidence: replay
  shows: [acquire-outlives-lag]
  search: true
  also: [read-write, spin]
  form: watchdog
  finding: orphan
  notes: The first fix compares the text of the error, and 3.25.0 changed that text.
