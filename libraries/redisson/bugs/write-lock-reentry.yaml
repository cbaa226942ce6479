id: x_lockchaos-redisson-write-lock-reentry
modified: 2026-12-29T00:00:00Z
summary: each re-entry makes the lease of a write lock longer
details: >-
  The script adds a whole lease to the rest, so a holder that dies inside a re-entry blocks for several
  leases.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [4.8.0, 4.0.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.5.5}]}
references:
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/cbda17c68"}
database_specific:
  kind: bug
  condition: a writer locks again while it holds the lock
  evidence: replay
  shows: [dead-holder-blocks-others]
  search: true
  form: read-write
  scenario: ./write-lock-reentry.scenario.yaml
  finding: unavailable
  notes: The same scenario passes with `kind=watchdog`.
  change: >-
    On a re-entry, set the expiry to the greater of the rest and one lease, instead of to their sum.
