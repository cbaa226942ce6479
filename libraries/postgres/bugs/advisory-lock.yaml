id: x_lockchaos-postgres-advisory-lock
modified: 2026-12-29T00:00:00Z
summary: an advisory lock belongs to its connection, and lasts exactly as long as that connection
details: >-
  A holder that is cut off blocks everybody until the server notices it (`single/partition-holder`). If
  the connection breaks, the lock is free at once, and its holder works on (`single/reset-links`). Two
  threads that share a connection both get the lock.
affected:
  - package: {ecosystem: Go, name: github.com/jackc/pgx/v5}
    versions: [5.13.0]
database_specific:
  kind: limit
  documented: >-
    The manual of PostgreSQL says that the lock belongs to the session. It also says that a session can always
    take a lock that it already has.
  evidence: replay
  server: PostgreSQL 15
  with: one PostgreSQL 15, and pgx as its client
  scenario: single/shared-client
  lock: postgres
  finding: double-grant
  rate: 20 of 20 runs
  notes: |
    Reports name the first two as known weaknesses.

    - `--lock postgres` tests the lock of a session.
    - `--lock postgres-transaction` tests the lock of a transaction.
    - `--lock postgres-pool` shows a common mistake with a pool of connections. The release uses another connection than the acquire, so the lock is never released.
