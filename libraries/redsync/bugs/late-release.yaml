id: x_lockchaos-redsync-late-release
modified: 2026-12-29T00:00:00Z
summary: the delayed release of a failed attempt deletes the lock that the next attempt took
details: >-
  `Lock` uses one value for all its attempts, and sends a release after each failed attempt. If that release
  arrives after the next attempt has succeeded, two workers can have the lock.
affected:
  - package: {ecosystem: Go, name: github.com/go-redsync/redsync/v4}
    versions: [4.18.1]
    ranges:
      - {type: ECOSYSTEM, events: [{introduced: 4.0.0}]}
database_specific:
  kind: bug
  evidence: replay
  shows: [acquire-hits-next-hold]
  with: one or five Redis 7.0.15, go-redis 9.23.0
  scenario: redlock/stale-message
  search: true
  lock: none
  finding: double-grant
  rate: 20 of 20 runs
  workaround: >-
    Set `WithTries(1)`, and call `Lock` in your own loop, as our redsync wrapper does. The smaller bug
    `acquire-runs-twice` remains. After a broken connection, go-redis sends the acquire twice, which can block the lock
    for one lease, but adds no second holder.
  setting: WithTries(1)
  change: Use a new value for each attempt.
  notes: |
    `./chaos explore --lock redsync-single --on local --option context_timeout=true --ttl 2s` finds it, too.

    ```
    w1  try 1   SET n1 ok, n2 ok, n3–n5 lost          no quorum
    w1  release n1 ok, n2 ok, n3–n5 on their way ─────────────────┐
    w1  try 2   SET n1–n5 ok, same value              granted     │
                                                      n3–n5: DEL ◄┘
    w2          SET n3–n5 ok                          granted: both hold it
    ```

    It can happen only if `Lock` makes more than one try (`WithTries`, 32 by default), and the next attempt starts before all releases have arrived.

    * **By default**, redsync waits for all nodes, and go-redis waits up to its read timeout (5 s). So a message must be late by more than 5 s.
    * **If the connection breaks** while the release is on its way, as it can behind a proxy, go-redis repeats it at once. The first copy can then arrive late, with default timeouts too. `./chaos explore --lock redsync-single --on local` shows this.
    * **With `ContextTimeoutEnabled` or `WithFailFast(true)`**, redsync does not wait. A delay of milliseconds is enough.

    With `context_timeout`, the release must outlast the timeout of a try (5 % of the TTL) and the pause before the next one. That is about 150 ms in the command above.

    `./chaos run --on sim redlock/hammer-retries --seeds 1-400` measures the rate, with the options in its `lock` line changed for each row. A run has five hosts, a TTL of 500 ms, and ten seconds of held, delayed and lost messages. Seed 44 is the first with the bug.

    | options | runs with a `double-grant` |
    | --- | --- |
    | 32 tries, `fail_fast` | 24 of 400 |
    | 32 tries, with `context_timeout` or without options | 0 of 400 each (below 0.75 %, with 95 % confidence) |
    | 1 try in each call of `Lock`, with either option | 0 of 400 each |

    With `context_timeout`, the bug is rare: after a timeout, go-redis sends the release only when the server has answered on a new connection.

    `redlock/stale-message-fresh-value` shows the workaround. A version check at the database also prevents the damage.
