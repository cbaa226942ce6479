id: x_lockchaos-spring-integration-jdbc-clock
modified: 2026-12-29T00:00:00Z
summary: a worker with a wrong clock takes a JDBC lock that is in use
details: >-
  `DefaultLockRepository` writes and compares the time of its client, in UTC.
affected:
  - package: {ecosystem: Maven, name: "org.springframework.integration:spring-integration-jdbc"}
    versions: [7.2.0]
database_specific:
  kind: bug
  condition: the clocks of two workers differ by more than the remaining lease
  evidence: replay
  shows: [lock-trusts-clock]
  form: jdbc
  search: true
  finding: double-grant
  workaround: Keep the clocks synchronized, and choose a lease that is much longer than the work.
  change: Take the time from the database.
