id: x_lockchaos-shedlock-jdbc-unlock
modified: 2026-12-29T00:00:00Z
summary: the JDBC unlock ends the lease of the next holder
details: Its `UPDATE` compares only the name of the lock.
affected:
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-jdbc-template"}
    versions: [6.10.0]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: "0"}, {fixed: 7.0.0}]}
references:
  - {type: FIX, url: "https://github.com/lukas-krecan/ShedLock/commit/d88fc4d4d"}
database_specific:
  kind: bug
  condition: >-
    `usingDbTime()` is off
  evidence: replay
  shows: [release-ignores-owner]
  form: jdbc
  search: true
  finding: double-grant
  passes: [shedlock@7.0.0]
  workaround: >-
    Calling `usingDbTime()` also prevents the bug. With either remedy, each process needs its own host
    name or its own `lockedByValue`.
  option: kind=jdbc-db-time
