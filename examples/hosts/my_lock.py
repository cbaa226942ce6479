"""A lock on one Redis, with a lease and a fencing token.

To test your own, let the class Lock call it. For a with block or a decorator, see hostkit_block.py.
"""
from __future__ import annotations

import secrets
import time
from typing import Any

from hostkit import Grant, TooLate, serve
from hostkit_redis import Redis

# The token must be created together with the lock.
ACQUIRE = """if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")"""
EXTEND = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0'
RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0'


class Lease:
    """One owner's claim to a key. Its time counts from each request, because a reply may come late."""

    def __init__(self, redis: Redis, key: str, ttl_ms: int) -> None:
        self.redis = redis
        self.key = key
        self.ttl_ms = ttl_ms
        self.owner = secrets.token_hex(16)

    def acquire(self) -> int | None:
        """Returns the fencing token, or None if the lock is busy."""
        deadline = time.monotonic() + self.ttl_ms / 1000
        token = self.redis.eval(ACQUIRE, self.key, self.owner, self.ttl_ms)
        if token == 0:
            return None
        if time.monotonic() >= deadline:
            raise TooLate
        return token

    def extend(self) -> bool:
        """Returns False if the lock was lost."""
        deadline = time.monotonic() + self.ttl_ms / 1000
        extended = self.redis.eval(EXTEND, self.key, self.owner, self.ttl_ms) == 1
        return extended and time.monotonic() < deadline

    def release(self) -> bool:
        """Returns False if the lock was lost."""
        return self.redis.eval(RELEASE, self.key, self.owner) == 1


class Lock:
    """Connects the lock to chaos."""

    def __init__(self, init: dict[str, Any], redis: Redis | None = None) -> None:
        self.ttl = int(init["ttl_ms"])
        timeout = max(1, self.ttl / 1000)  # a client that gives up within the lease must also release the lock
        self.redis = redis or Redis(init["nodes"][0], init.get("password"), timeout)

    def acquire(self, name: str) -> Grant | None:
        lease = Lease(self.redis, name, self.ttl)
        token = lease.acquire()
        if token is None:
            return None
        return Grant(lease.release, lease.extend, owner=lease.owner, token=token)


if __name__ == "__main__":
    serve(lambda init: Lock(init).acquire)
