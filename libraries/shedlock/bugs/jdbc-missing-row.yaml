id: x_lockchaos-shedlock-jdbc-missing-row
modified: 2027-01-01T00:00:00Z
summary: after its first `INSERT` fails, a worker cannot get a free JDBC lock
details: >-
  If the connection breaks during the `INSERT`, the worker assumes that the row exists, and from then on sends
  only `UPDATE`. It is refused until it restarts, or until another worker inserts the row.
affected:
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-jdbc-template"}
    versions: [7.10.1]
database_specific:
  kind: bug
  condition: the table has no row for the lock yet
  evidence: replay
  shows: [acquire-has-unknown-step]
  form: jdbc
  also: [jdbc-db-time]
  search: true
  finding: orphan
  change: Remember the row only after an `INSERT` that has succeeded, or that a duplicate key has refused.
  workaround: Insert the row of each lock before its first use, with a `lock_until` in the past.
