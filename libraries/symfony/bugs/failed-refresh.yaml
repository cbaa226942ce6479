id: x_lockchaos-symfony-failed-refresh
modified: 2026-12-29T00:00:00Z
summary: isExpired() is false after a failed refresh()
details: >-
  `Lock::refresh` and `RedisStore::putOffExpiration` set the new lifetime before the server answers.
  `refresh` throws for a lost lock, but `isExpired` calls it valid for a whole TTL.
affected:
  - package: {ecosystem: Packagist, name: symfony/lock}
    versions: [5.4.53]
database_specific:
  kind: bug
  condition: the program catches the exception of `refresh()` and goes on
  evidence: program
  change: Set the lifetime only after the server has agreed.
  notes: |
    This program needs only one Redis on port 6379:

    ```php
    $locks = new LockFactory(new RedisStore($redis));
    $first = $locks->createLock('job', 1);
    $first->acquire();
    sleep(2);
    $second = $locks->createLock('job', 10);
    $second->acquire();
    try {
        $first->refresh();
    } catch (LockConflictedException) {
        var_dump($first->isExpired()); // bool(false)
    }
    ```
