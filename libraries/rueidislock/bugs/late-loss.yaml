id: x_lockchaos-rueidislock-late-loss
modified: 2026-12-29T00:00:00Z
summary: a holder learns too late that it has lost the lock
details: >-
  `monitoring` moves its own deadline before it sends a renewal. The context of a holder that is cut off
  ends up to half a `KeyValidity` after its lease.
affected:
  - package: {ecosystem: Go, name: github.com/redis/rueidis}
    versions: [1.0.80]
database_specific:
  kind: bug
  evidence: replay
  shows: [loss-goes-unnoticed]
  scenario: ./late-loss.scenario.yaml
  search: true
  finding: false-lease
  change: Wait for the answer only until the old deadline.
  notes: >-
    `monitoring` renews the key after each `ExtendInterval`, which is half of `KeyValidity`. It moves its
    deadline by a whole `KeyValidity`, and waits for an answer until then. Without an answer, the lease at
    the server ends at the old deadline.
