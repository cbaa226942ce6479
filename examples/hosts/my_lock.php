<?php
// A lock on one Redis, with a lease and a fencing token.
//
// To test your own, let acquire call it. For a callback or a lock that waits, see hostkit_block.php.
declare(strict_types=1);

require __DIR__ . '/hostkit.php';
require __DIR__ . '/hostkit_redis.php';

// The token must be created together with the lock.
const ACQUIRE = 'if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")';
const EXTEND = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0';
const RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0';

/** One owner's claim to a key. Its time counts from each request, because a reply may come late. */
final class Lease
{
    public string $owner;

    public function __construct(private HostkitRedis $redis, private string $key, private int $ttlMs)
    {
        $this->owner = bin2hex(random_bytes(16));
    }

    /** Returns the fencing token, or null if the lock is busy. */
    public function acquire(): ?int
    {
        $deadline = hrtime(true) + $this->ttlMs * 1_000_000;
        $token = $this->redis->eval(ACQUIRE, $this->key, $this->owner, $this->ttlMs);
        if ($token === 0) {
            return null;
        }
        if (hrtime(true) >= $deadline) {
            throw new TooLate();
        }
        return $token;
    }

    /** Returns false if the lock was lost. */
    public function extend(): bool
    {
        $deadline = hrtime(true) + $this->ttlMs * 1_000_000;
        $extended = $this->redis->eval(EXTEND, $this->key, $this->owner, $this->ttlMs) === 1;
        return $extended && hrtime(true) < $deadline;
    }

    /** Returns false if the lock was lost. */
    public function release(): bool
    {
        return $this->redis->eval(RELEASE, $this->key, $this->owner) === 1;
    }
}

/** Connects the lock to chaos. */
function acquire(array $init, string $name): ?array
{
    $lease = new Lease(new HostkitRedis($init), $name, (int) $init['ttl_ms']);
    $token = $lease->acquire();
    if ($token === null) {
        return null;
    }
    return ['owner' => $lease->owner, 'token' => $token, 'release' => [$lease, 'release'], 'extend' => [$lease, 'extend']];
}

ini_set('display_errors', 'stderr'); // standard output belongs to chaos
serve(fn(array $init): callable => fn(string $name): ?array => acquire($init, $name));
