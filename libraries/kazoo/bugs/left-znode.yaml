id: x_lockchaos-kazoo-left-znode
modified: 2026-12-29T00:00:00Z
summary: a failed acquire can leave its znode behind
details: >-
  If the connection breaks while `acquire(blocking=False)` deletes its znode, `_best_effort_cleanup`
  ignores the error. After the next release, nobody gets the lock until that program ends.
affected:
  - package: {ecosystem: PyPI, name: kazoo}
    versions: [2.8.0]
references:
  - {type: REPORT, url: "https://github.com/python-zk/kazoo/issues/732"}
  - {type: FIX, url: "https://github.com/python-zk/kazoo/pull/760"}
database_specific:
  kind: bug
  condition: the acquire is non-blocking, or has a timeout
  evidence: replay
  with: three members of ZooKeeper 3.8.0
  scenario: single/cut-waiting
  lock: kazoo
  finding: wedge
  rate: 20 of 20 runs
  change: Repeat the delete.
  notes: >-
    `single/cut-waiting` must break the connection at an exact moment. On a very busy machine, it can miss
    this moment. Then repeat the run.
