id: x_lockchaos-redisson-downgrade
modified: 2026-12-29T00:00:00Z
summary: after a downgrade from write to read, the lock is no longer renewed
details: >-
  A thread takes the write lock, then the read lock, and releases the write lock. The renewals end, so
  another writer gets in.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.17.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 3.17.1}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/86c49d5a8"}
database_specific:
  kind: bug
  condition: a writer takes the read lock, and then releases the write lock
  evidence: program
  shows: [renewal-stops-after-downgrade]
  passes: [redisson@3.17.1]
  form: read-write
