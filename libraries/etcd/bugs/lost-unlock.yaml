id: x_lockchaos-etcd-lost-unlock
modified: 2026-12-29T00:00:00Z
summary: a mutex stays locked if the connection breaks briefly during the unlock
details: >-
  `Unlock` sends the delete only once. After its error, the key stays as long as the session lives.
affected:
  - package: {ecosystem: Go, name: go.etcd.io/etcd/client/v3}
    versions: [3.7.4]
references:
  - {type: WEB, url: "https://github.com/etcd-io/etcd/issues/22082"}
database_specific:
  kind: bug
  condition: the session stays open after `Unlock` has failed
  evidence: replay
  with: three members of etcd 3.4.23
  scenario: single/lost-release
  lock: etcd
  finding: wedge
  rate: 20 of 20 runs
  workaround: Close the session if `Unlock` fails. Do not call `Unlock` again, because that can delete a newer lock.
  change: >-
    Delete the key only if it still has the revision of this lock. Repeat this until the answer comes or the
    session is over.
