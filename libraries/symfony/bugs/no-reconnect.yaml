id: x_lockchaos-symfony-no-reconnect
modified: 2026-12-29T00:00:00Z
summary: after one outage, phpredis does not connect again
details: >-
  If the server is unreachable during one command, every later acquire with the same `Redis` object fails,
  also after the server is back. The cause is in phpredis, not in symfony/lock.
affected:
  - package: {ecosystem: Packagist, name: symfony/lock}
    versions: [5.4.53]
database_specific:
  kind: bug
  condition: a long-running worker uses phpredis
  evidence: replay
  shows: [acquire-fails-while-free]
  search: true
  lock: symfony
  flags: [--depth, "1"]
  finding: wedge
  workaround: After an outage, call `connect` again.
