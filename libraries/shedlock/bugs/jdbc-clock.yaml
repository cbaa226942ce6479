id: x_lockchaos-shedlock-jdbc-clock
modified: 2026-12-29T00:00:00Z
summary: a worker whose clock is ahead takes a JDBC lock that is in use
details: It compares `lock_until` with its own time.
affected:
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-jdbc-template"}
    versions: [7.10.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
database_specific:
  kind: limit
  documented: >-
    ShedLock's README assumes that the workers' clocks are synchronized, and recommends `usingDbTime()`.
  condition: >-
    `usingDbTime()` is off
  evidence: replay
  shows: [lock-trusts-clock]
  form: jdbc
  search: true
  finding: double-grant
  workaround: Call `usingDbTime()`.
  option: kind=jdbc-db-time
