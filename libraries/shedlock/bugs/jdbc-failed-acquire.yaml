id: x_lockchaos-shedlock-jdbc-failed-acquire
modified: 2027-01-01T00:00:00Z
summary: a JDBC acquire that loses its reply leaves the lock taken
details: >-
  The `COMMIT` takes the lock, but the connection breaks before its reply. `lock` reports a refusal and sends
  no release, so no worker runs the job until `lockAtMostFor` has passed.
affected:
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-jdbc-template"}
    versions: [7.10.1]
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-outlives-error]
  form: jdbc
  also: [jdbc-db-time]
  search: true
  finding: orphan
  change: Send a release after an acquire that has failed with an error.
  workaround: >-
    After a lost reply, expect the job to be skipped until `lockAtMostFor` has passed. Keep that time
    longer than the job anyway.
