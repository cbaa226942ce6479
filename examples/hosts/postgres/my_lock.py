"""A lock in a row of PostgreSQL, with a lease. To test your own, replace TABLE and the statements."""
from __future__ import annotations

import secrets
import time
from typing import Any, Callable, Optional

import psycopg2
from hostkit import Grant, TooLate, serve

TABLE = "CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY, owner text NOT NULL, until timestamptz NOT NULL)"
# All times come from the server, so the clocks and zones of the clients do not matter.
ACQUIRE = """INSERT INTO locks VALUES (%(name)s, %(owner)s, clock_timestamp() + %(ttl)s * interval '1 ms')
ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, until = excluded.until WHERE locks.until <= clock_timestamp()"""
EXTEND = """UPDATE locks SET until = clock_timestamp() + %(ttl)s * interval '1 ms'
WHERE name = %(name)s AND owner = %(owner)s AND until > clock_timestamp()"""
RELEASE = "DELETE FROM locks WHERE name = %(name)s AND owner = %(owner)s"


class Database:
    def __init__(self, init: dict[str, Any]) -> None:
        self.url = f"postgres://postgres:{init['password']}@{','.join(init['nodes'])}/template1?sslmode=disable&target_session_attrs=read-write"
        self.connection: Any = None

    def changes_row(self, statement: str, values: Optional[dict[str, Any]] = None) -> bool:
        if self.connection is None or self.connection.closed:
            self.connection = psycopg2.connect(self.url, connect_timeout=2)
            self.connection.autocommit = True
        with self.connection.cursor() as cursor:
            cursor.execute(statement, values)
            return bool(cursor.rowcount == 1)


def open_lock(init: dict[str, Any]) -> Callable[[str], Optional[Grant]]:
    database = Database(init)
    database.changes_row(TABLE)

    def acquire(name: str) -> Optional[Grant]:
        values = {"name": name, "owner": secrets.token_hex(16), "ttl": init["ttl_ms"]}

        def lease(statement: str) -> bool:
            end = time.monotonic() + init["ttl_ms"] / 1000
            got = database.changes_row(statement, values)
            if got and time.monotonic() >= end:  # the reply has come after the lease
                raise TooLate
            return got

        if not lease(ACQUIRE):
            return None
        return Grant(lambda: database.changes_row(RELEASE, values), lambda: lease(EXTEND))

    return acquire


if __name__ == "__main__":
    serve(open_lock, clients=True)
