id: x_lockchaos-redsync-extend-always-ok
modified: 2026-12-29T00:00:00Z
summary: Extend succeeds on a lost lock
details: >-
  A holder calls `Extend` after its key has expired. The library takes every reply for a success, even if
  another client has the lock.
affected:
  - package: {ecosystem: Go, name: github.com/go-redsync/redsync/v4}
    versions: [4.0.3]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}, {fixed: 4.0.4}]}
references:
  - {type: FIX, url: "https://github.com/go-redsync/redsync/commit/5e3c32b"}
database_specific:
  kind: bug
  evidence: replay
  shows: [extend-claims-too-much]
  passes: [redsync@4.0.4]
  form: mutex
  scenario: ./extend-always-ok.scenario.yaml
  finding: false-lease
