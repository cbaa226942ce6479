id: x_lockchaos-etcd-late-done
modified: 2026-12-29T00:00:00Z
summary: Session.Done fires only after another client has got the lock
details: >-
  `recvKeepAlive` counts the TTL from the arrival of the answer, and `deadlineLoop` looks only once a
  second. A client that is cut off learns of its loss up to a second late.
affected:
  - package: {ecosystem: Go, name: go.etcd.io/etcd/client/v3}
    versions: [3.7.4]
database_specific:
  kind: bug
  evidence: replay
  with: three members of etcd 3.4.23
  scenario: single/partition-holder
  lock: etcd
  finding: stale-holder
  rate: 18 of 20 runs
  change: >-
    In `lease.go`, count the TTL from the time at which the request was sent, and set a timer for the
    earliest deadline.
  notes: >-
    `single/told-in-time` shows it, too.
