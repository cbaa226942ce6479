id: x_lockchaos-etcd-shared-session
modified: 2026-12-29T00:00:00Z
summary: two mutexes of one session do not exclude each other
details: >-
  The name of the key contains only the lease of the session, so both mutexes have the same key.
affected:
  - package: {ecosystem: Go, name: go.etcd.io/etcd/client/v3}
    versions: [3.7.4]
database_specific:
  kind: limit
  documented: >-
    The documentation of etcd's lock service says that two `Lock` calls with the same etcd lease, and so
    the same session, count as one acquire. The documentation of `NewMutex` does not mention this.
  condition: two mutexes with one name share a session
  evidence: replay
  with: three members of etcd 3.4.23
  scenario: single/shared-client
  lock: etcd
  finding: double-grant
  rate: 20 of 20 runs
  workaround: Give each goroutine a session of its own.
  change: Say so in the documentation of `NewMutex`, too.
  notes: |
    ```go
    session, err := concurrency.NewSession(client)
    first, second := concurrency.NewMutex(session, "/job"), concurrency.NewMutex(session, "/job")
    fmt.Println(first.TryLock(ctx), second.TryLock(ctx)) // <nil> <nil>
    ```
