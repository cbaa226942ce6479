id: x_lockchaos-python-redis-lock-long-block
modified: 2026-12-30T00:00:00Z
summary: a waiting client misses that the lock has expired, and waits past its own timeout
details: >-
  A waiter blocks in `BLPOP` for its timeout, or for one lease. If the client gives up earlier, it repeats
  `BLPOP` by itself, so the lock never tries `SET` again. The acquire ends with an error after the last retry.
affected:
  - package: {ecosystem: PyPI, name: python-redis-lock}
    versions: [4.0.1, 3.4.0, 3.3.1]
database_specific:
  kind: bug
  condition: >-
    the client retries commands, and its `socket_timeout` (5 s in redis-py 8.2.1) is shorter than the wait for
    the lock
  evidence: replay
  shows: [wait-relies-on-signal, wait-ends-late]
  search: true
  with: one Redis, redis-py 8.2.1
  finding: sleeping-waiter
  change: Block for less than the client's `socket_timeout`, and then try `SET` again.
  workaround: >-
    Call `acquire` in a loop, with a `timeout` below `socket_timeout`. Do not raise `socket_timeout` above
    the lease, because a late reply then leads to two holders.
