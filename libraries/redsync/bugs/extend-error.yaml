id: x_lockchaos-redsync-extend-error
modified: 2026-12-29T00:00:00Z
summary: an error in Extend releases the lock
details: >-
  If one node answers `Extend` with an error, the library deletes the key on all nodes. `Until` still
  promises the old lease.
affected:
  - package: {ecosystem: Go, name: github.com/go-redsync/redsync/v4}
    versions: [4.12.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.12.0}, {fixed: 4.12.1}]}
references:
  - {type: FIX, url: "https://github.com/go-redsync/redsync/commit/879d3ae"}
database_specific:
  kind: bug
  evidence: program
  shows: [extend-removes-lock]
  nodes: 3
  passes: [redsync@4.12.1]
  form: mutex
  notes: >-
    A hook of go-redis failed one script on a single node. A second mutex then got the lock with 7.9 s of
    the lease left.
