"""The connection of the examples to PostgreSQL."""
from __future__ import annotations

from typing import Any

import psycopg2
from hostkit import postgres_url


class Database:
    """One session in autocommit. It connects again after an error."""

    def __init__(self, init: dict[str, Any]) -> None:
        self.url = postgres_url(init)
        self.connection: Any = None

    def changes_row(self, statement: str, values: dict[str, Any] | None = None) -> bool:
        with self.cursor() as cursor:
            cursor.execute(statement, values)
            return bool(cursor.rowcount == 1)

    def number(self, statement: str, values: dict[str, Any]) -> int:
        """Returns the first column of the first row, or 0 if there is no row."""
        with self.cursor() as cursor:
            cursor.execute(statement, values)
            row = cursor.fetchone()
            return int(row[0]) if row else 0

    def cursor(self) -> Any:
        if self.connection is None or self.connection.closed:
            self.connection = psycopg2.connect(self.url, connect_timeout=2, sslmode="disable")
            self.connection.autocommit = True
        return self.connection.cursor()
