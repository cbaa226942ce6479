id: x_lockchaos-redisson-unsynced-replicas
modified: 2026-12-29T00:00:00Z
summary: a lock is granted although no replica has it
details: >-
  The acquire sends WAIT, but ignores how many replicas have answered. After a failover, a second client
  gets the lock.
affected:
  - package: {ecosystem: Maven, name: "org.redisson:redisson"}
    versions: [3.16.6]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 3.12.5}, {fixed: 3.16.7}]}
references:
  - {type: FIX, url: "https://github.com/redisson/redisson/commit/e2b3973c3"}
database_specific:
  kind: bug
  condition: the server has replicas
  evidence: replay
  shows: [acquire-ignores-replica]
  passes: [redisson@3.16.8]
  form: watchdog
  with: a master, two replicas and Sentinel
  scenario: ./unsynced-replicas.scenario.yaml
  flags: [--nodes, sentinel]
  finding: double-grant
  notes: >-
    3.16.8 has no second holder in this scenario, but one of its releases leaves the key.
