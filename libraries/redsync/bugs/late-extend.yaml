id: x_lockchaos-redsync-late-extend
modified: 2026-12-29T00:00:00Z
summary: Extend succeeds after the new lease is over
details: >-
  `Extend` does not look at the time that its reply took.
affected:
  - package: {ecosystem: Go, name: github.com/go-redsync/redsync/v4}
    versions: [4.3.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}, {fixed: 4.4.0}]}
references:
  - {type: FIX, url: "https://github.com/go-redsync/redsync/commit/acd8018"}
database_specific:
  kind: bug
  condition: the client's timeout is longer than the lease
  evidence: replay
  shows: [success-comes-too-late]
  finding: false-lease
  search: true
  search_flags: [--ttl, 1s]
  passes: [redsync@4.6.0]
