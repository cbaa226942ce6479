id: x_lockchaos-symfony-initial-ttl
modified: 2026-12-29T00:00:00Z
summary: a process that dies during the acquire blocks the lock for five minutes
details: >-
  `acquire` first stores the lock with the `initialTtl` of the store, 300 s, and sets the real TTL with a
  second command. The process can die between the two.
affected:
  - package: {ecosystem: Packagist, name: symfony/lock}
    versions: [5.4.53]
database_specific:
  kind: bug
  condition: >-
    `initialTtl` is longer than the TTL of the lock
  evidence: replay
  scenario: single/kill-acquiring
  search: true
  lock: symfony
  finding: long-lease
  rate: 20 of 20 runs
  workaround: Create the `RedisStore` with a short `initialTtl`.
  change: Pass the TTL of the lock to `save`.
  notes: |
    `Lock::acquire` calls `save`, and then `refresh`. This program needs only one Redis on port 6379:

    ```php
    require 'vendor/autoload.php';
    use Symfony\Component\Lock\{Key, LockFactory, Store\RedisStore};

    $redis = new Redis();
    $redis->connect('127.0.0.1');
    $store = new class($redis) extends RedisStore {
        public function putOffExpiration(Key $key, float $ttl) { exit; } // the process dies after the first command
    };
    register_shutdown_function(fn () => print($redis->pttl('report') . " ms\n")); // 299995 ms
    (new LockFactory($store))->createLock('report', 1, false)->acquire();
    ```
