id: x_lockchaos-go-zookeeper-left-znode
modified: 2026-12-29T00:00:00Z
summary: a lock stays taken after the connection breaks briefly
details: >-
  `Unlock` sends the delete only once, and a failed `LockWithData` forgets the name of its znode. The
  session survives, so nobody gets the lock until the program ends.
affected:
  - package: {ecosystem: Go, name: github.com/go-zookeeper/zk}
    versions: [1.0.4]
references:
  - {type: REPORT, url: "https://github.com/samuel/go-zookeeper/issues/229"}
database_specific:
  kind: bug
  condition: the session stays open after an acquire or unlock has failed
  evidence: replay
  with: three members of ZooKeeper 3.8.0
  scenario: single/lost-release
  lock: go-zookeeper
  finding: wedge
  rate: 20 of 20 runs
  change: Repeat the delete until the answer comes or the session is over, as kazoo and Curator do.
  notes: >-
    The report is about `Lock`, and `single/cut-waiting` shows that case. `single/cut-waiting` must break
    the connection at an exact moment. On a very busy machine, it can miss this moment. Then repeat the run.
    go-zookeeper waits for a lock without a timeout. In these tests, the host gives up after one TTL. If the
    library gets the lock after that, the host releases it at once.
