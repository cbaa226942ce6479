"""Sells from a stock. Both the stock and its locks are in Redis."""
import os
from contextlib import contextmanager, suppress

from redis.exceptions import LockError, RedisError

TTL: int = int(os.environ.get("LOCK_SECONDS", "1"))


def sell(redis, item):
    """Takes one piece from the stock. Returns False if there is none."""
    with locked(redis, f"lock:stock:{item}"):
        left = int(redis.get(f"stock:{item}"))
        if left == 0:
            return False
        redis.set(f"stock:{item}", left - 1)
        return True


SET_IF_UNCHANGED = """
if redis.call("get", KEYS[1]) ~= ARGV[1] then return 0 end
redis.call("set", KEYS[1], ARGV[2])
return 1
"""


def sell_fenced(redis, item):
    """Does the same, but starts again if the stock has changed since it was read."""
    with locked(redis, f"lock:stock:{item}"):
        left = int(redis.get(f"stock:{item}"))
        if left == 0:
            return False
        if redis.eval(SET_IF_UNCHANGED, 1, f"stock:{item}", left, left - 1):
            return True
    return sell_fenced(redis, item)


@contextmanager
def locked(redis, name):
    lock = redis.lock(name, timeout=TTL, sleep=0.03, blocking_timeout=2 * TTL)
    if not lock.acquire():
        raise LockError(f"{name} is still locked after {2 * TTL} seconds")
    try:
        yield
    finally:
        with suppress(RedisError):  # a lock that is not released expires
            lock.release()
