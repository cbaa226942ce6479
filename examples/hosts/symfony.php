<?php
// symfony/lock with its RedisStore and the default settings of its LockFactory.
require __DIR__ . '/hostkit.php';
require '/usr/share/php/Symfony/Component/Lock/autoload.php'; // Debian's package php-symfony-lock

use Symfony\Component\Lock\Exception\{LockConflictedException, LockExpiredException};
use Symfony\Component\Lock\{LockFactory, Store\RedisStore};

serve(function ($init) {
    $redis = new Redis();
    $redis->connect(...explode(':', $init['nodes'][0]));
    $redis->setOption(Redis::OPT_READ_TIMEOUT, 5 * $init['ttl_ms'] / 1000); // otherwise a host that is cut off blocks for a minute
    if ($init['password'] ?? '') $redis->auth($init['password']);
    $factory = new LockFactory(new RedisStore($redis));
    return function ($name) use ($factory, $init) {
        $lock = $factory->createLock($name, $init['ttl_ms'] / 1000, false);
        if (!$lock->acquire()) return null;
        $lost = $init['discipline'] === 'checks-lease' ? $lock->isExpired(...) : null; // only a careful program checks the lease before it writes
        return ['release' => $lock->release(...), 'extend' => $lock->refresh(...), 'lost' => $lost];
    };
}, LockConflictedException::class, LockExpiredException::class);
