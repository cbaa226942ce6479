id: x_lockchaos-redisson-reader-reentry
modified: 2026-12-30T00:00:00Z
summary: the watchdog does not renew a read lock that its holder has taken twice
details: >-
  The script of the renewal uses one variable for two loops. For a second entry, it reads a key that does not
  exist, and fails. The entries of the reader expire, and a writer gets in.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.44.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.44.0}, {fixed: 4.0.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/725d181c8"}
  - {type: INTRODUCED, url: "https://github.com/redisson/redisson/commit/597d604a3"}
database_specific:
  kind: bug
  condition: a reader locks again while it holds the lock
  evidence: replay
  shows: [renewal-has-no-effect]
  search: true
  passes: [redisson@4.6.1]
  form: read-write
  finding: double-grant
