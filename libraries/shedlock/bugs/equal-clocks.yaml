id: x_lockchaos-shedlock-equal-clocks
modified: 2026-12-29T00:00:00Z
summary: a holder whose clock jumps back does not free its lock
details: >-
  `unlock` keeps the key until `lockAtLeastFor` is over by the wall clock of its client. After a jump back,
  that time lies ahead again.
affected:
  - package: {ecosystem: Maven, name: "net.javacrumbs.shedlock:shedlock-provider-redis-spring"}
    versions: [7.10.1]
database_specific:
  kind: limit
  documented: ShedLock's README assumes that the clocks of all machines are synchronized.
  condition: the clock of a holder is set back
  evidence: replay
  shows: [lock-trusts-clock]
  finding: orphan
  search: true
  workaround: Let the machines correct their clocks gradually, so that a clock never jumps.
