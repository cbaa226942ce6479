id: x_lockchaos-redisson-expired-unlock
modified: 2026-12-29T00:00:00Z
summary: the unlock does not report that a read or write lock had expired
details: >-
  A holder calls `unlock` after its lease has ended. If the key is gone, it gets no exception and does not
  learn of the loss.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.43.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 3.44.0}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/1ce49b7a2"}
database_specific:
  kind: bug
  evidence: program
  shows: [release-hides-loss]
  passes: [redisson@3.44.0]
  form: read-write
