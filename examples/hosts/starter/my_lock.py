"""A correct lock on one Redis, and its adapter for chaos. To test your own lock, call it in run."""
from __future__ import annotations

import secrets
import time
from contextlib import contextmanager
from typing import Any, Callable, Iterator

from hostkit_block import Run, serve_block
from hostkit_redis import Redis

# The fencing token must be created together with the lock.
ACQUIRE = """if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")"""
EXTEND = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0'
RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0'


class LockBusy(Exception):
    """Another worker has the lock, or the reply came after the lease."""


class LockLost(Exception):
    """The lease ended before the work did."""


@contextmanager
def exclusive(client: Redis, key: str, ttl_ms: int) -> Iterator[tuple[int, Callable[[], bool]]]:
    """Holds the lock. It yields the fencing token, and a function that renews the lease."""
    owner = secrets.token_hex(16)

    def lease(script: str) -> int:
        """The lease counts from the request, so a late reply is a failure."""
        deadline = time.monotonic() + ttl_ms / 1000
        reply = client.eval(script, key, owner, ttl_ms)
        return reply if time.monotonic() < deadline else 0

    token = lease(ACQUIRE)
    if not token:
        raise LockBusy(key)
    try:
        yield token, lambda: lease(EXTEND) == 1
    finally:
        released = client.eval(RELEASE, key, owner)
    if not released:
        raise LockLost(key)


def open(init: dict[str, Any]) -> Run:
    """chaos calls this once for each worker. With redis-py, use redis.Redis.from_url(hostkit_block.redis_url(init))."""
    ttl_ms = int(init["ttl_ms"])
    timeout = max(1, ttl_ms / 1000)  # a client that gives up within the lease must also release the lock
    client = Redis(init["nodes"][0], init.get("password"), timeout)

    def run(name: str, work: Callable[..., Any]) -> None:
        with exclusive(client, name, ttl_ms) as (token, extend):
            work(token=token, extend=extend)  # for a lock that has neither, call work()

    return run


serve_block(open, LockBusy, LockLost)
