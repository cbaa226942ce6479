"""A lock in a row of PostgreSQL, with a lease.

To test your own, let open_lock call it. For a with block or a decorator, see hostkit_block.py.
"""
from __future__ import annotations

import secrets
import time
from typing import Any, Callable

from hostkit import Grant, TooLate, serve
from hostkit_postgres import Database

TABLE = "CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, owner text NOT NULL, until timestamptz NOT NULL)"
# All times come from the server, so the clocks and zones of the clients do not matter.
ACQUIRE = """INSERT INTO locks VALUES (%(name)s, %(owner)s, clock_timestamp() + %(ttl)s * interval '1 ms')
ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, until = excluded.until WHERE locks.until <= clock_timestamp()"""
EXTEND = """UPDATE locks SET until = clock_timestamp() + %(ttl)s * interval '1 ms'
WHERE name = %(name)s AND owner = %(owner)s AND until > clock_timestamp()"""
RELEASE = "DELETE FROM locks WHERE name = %(name)s AND owner = %(owner)s"


class Lease:
    """One owner's claim to a row. Its time counts from each request, because a reply may come late."""

    def __init__(self, database: Database, name: str, ttl_ms: float) -> None:
        self.database = database
        self.seconds = ttl_ms / 1000
        self.values = {"name": name, "owner": secrets.token_hex(16), "ttl": ttl_ms}

    def acquire(self) -> bool:
        """Returns False if the lock is busy."""
        deadline = time.monotonic() + self.seconds
        acquired = self.database.changes_row(ACQUIRE, self.values)
        if acquired and time.monotonic() >= deadline:
            raise TooLate
        return acquired

    def extend(self) -> bool:
        """Returns False if the lock was lost."""
        deadline = time.monotonic() + self.seconds
        extended = self.database.changes_row(EXTEND, self.values)
        return extended and time.monotonic() < deadline

    def release(self) -> bool:
        """Returns False if the lock was lost."""
        return self.database.changes_row(RELEASE, self.values)


def open_lock(init: dict[str, Any]) -> Callable[[str], Grant | None]:
    """Connects the lock to chaos."""
    database = Database(init)
    database.changes_row(TABLE)

    def acquire(name: str) -> Grant | None:
        lease = Lease(database, name, init["ttl_ms"])
        if not lease.acquire():
            return None
        return Grant(lease.release, lease.extend)

    return acquire


if __name__ == "__main__":
    serve(open_lock, clients=True)
