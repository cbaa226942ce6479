"""Books seats. The locks are in Redis, and the bookings in PostgreSQL."""
import os
from contextlib import contextmanager, suppress

from redis.exceptions import LockError, RedisError

TTL: int = int(os.environ.get("LOCK_SECONDS", "1"))


def book(db, redis, seat, customer):
    """Books a seat if it is free, and returns whether it was."""
    with locked(redis, f"lock:seat:{seat}"), db, db.cursor() as sql:
        sql.execute("select customer from seat where id = %s", [seat])
        if sql.fetchone()[0]:
            return False
        sql.execute("update seat set customer = %s where id = %s", [customer, seat])
        return True


def book_fenced(db, redis, seat, customer):
    """Does the same, but the update itself also checks that the seat is free."""
    with locked(redis, f"lock:seat:{seat}"), db, db.cursor() as sql:
        sql.execute("select customer from seat where id = %s", [seat])
        if sql.fetchone()[0]:
            return False
        sql.execute("update seat set customer = %s where id = %s and customer is null", [customer, seat])
        return sql.rowcount == 1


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
