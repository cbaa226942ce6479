id: x_lockchaos-go-zero-late-renewal
modified: 2026-12-29T00:00:00Z
summary: a late renewal silently retakes a lost lock
details: >-
  Programs renew with a second `Acquire`, which `lockscript.lua` cannot tell from a first one. It returns
  true although another process had the lock in between, so the program goes on with old data.
affected:
  - package: {ecosystem: Go, name: github.com/zeromicro/go-zero}
    versions: [1.10.3]
database_specific:
  kind: bug
  condition: the program renews its lease by calling `Acquire` again
  evidence: replay
  shows: [renewal-retakes-lock]
  scenario: single/late-extend
  search: true
  finding: silent-reacquire
  rate: 20 of 20 runs
  change: Add a method `Extend`, which fails if the key does not have the value of this lock.
  notes: |
    This program needs only one Redis on port 6379:

    ```go
    store := redis.MustNewRedis(redis.RedisConf{Host: "127.0.0.1:6379", Type: "node"})
    first, second := redis.NewRedisLock(store, "job"), redis.NewRedisLock(store, "job")
    first.SetExpire(1)
    second.SetExpire(1)
    fmt.Println(first.Acquire()) // true <nil>
    time.Sleep(2 * time.Second)
    fmt.Println(second.Acquire()) // true <nil>
    fmt.Println(second.Release()) // true <nil>
    fmt.Println(first.Acquire())  // true <nil>, but the lock was lost
    ```
  workaround: Before each renewal, check that the lease has not ended yet.
