id: x_lockchaos-shedlock-jdbc-time-zone
modified: 2026-12-29T00:00:00Z
summary: a worker in another time zone takes a JDBC lock that is in use
details: The table of the README has times without a zone, and each client writes its local time.
affected:
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-jdbc-template"}
    versions: [7.10.1, 6.10.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}]}
database_specific:
  kind: limit
  documented: The Javadoc of `forceUtcTimeZone()` warns that timestamps can lose the JVM's time zone.
  condition: the JVMs have different time zones, and neither `usingDbTime()` nor `forceUtcTimeZone()` is on
  evidence: replay
  shows: [lock-trusts-time-zone]
  form: jdbc
  search: true
  finding: double-grant
  workaround: Call `usingDbTime()`.
  option: kind=jdbc-db-time
