"""The ways to keep a lock in PostgreSQL, and to send its statements. See on_redis.py for the comments "sends"."""
import socket
import struct
import time
from typing import Any, Optional


def message(kind: bytes, body: bytes = b"") -> bytes:
    return kind + struct.pack("!I", len(body) + 4) + body


class Session:
    """A client for a search, which needs no password. It connects again after any error."""

    def __init__(self, address: str, set_up: str) -> None:
        self.address, self.set_up = tuple(address.rsplit(":", 1)), set_up
        self.stream: Any = None

    def query(self, sql: str) -> bool:
        return self.exchange(message(b"Q", sql.encode() + b"\0"))

    def pipeline(self, sql: str) -> bool:
        statement = message(b"P", b"\0" + sql.encode() + bytes(3)) + message(b"B", bytes(8)) + message(b"E", bytes(5))
        found = self.exchange(statement + message(b"H"), last=b"C")
        self.exchange(message(b"S") + message(b"H"))
        return found

    def exchange(self, messages: bytes, last: bytes = b"Z") -> bool:
        """Reports whether the reply has a row with the value true."""
        try:
            if not self.stream:
                self.stream = socket.create_connection(self.address).makefile("rwb")
                self.exchange(message(b"", b"\0\3\0\0user\0postgres\0\0"))
                self.query(self.set_up)
            self.stream.write(messages)
            self.stream.flush()
            return self.read(last)
        except OSError:
            self.stream = None
            raise

    def read(self, last: bytes) -> bool:
        found = False
        kind: Optional[bytes] = None
        while kind != last:
            head = self.stream.read(5)
            if len(head) < 5:
                raise ConnectionError("the server closed the connection")
            kind, size = struct.unpack("!cI", head)
            body = self.stream.read(size - 4)
            if kind == b"E":
                raise OSError(body.replace(b"\0", b" ").decode())
            found = found or kind == b"D" and body.endswith(b"t")
        return found


COLUMNS = {
    "row": "until timestamptz",
    "kept-row": "until timestamptz",
    "local-time": "until timestamp",
    "computed": "until timestamptz, size int GENERATED ALWAYS AS (length(name)) STORED",
}


class Store:
    def __init__(self, init: dict[str, Any], parts: dict[str, str]) -> None:
        self.parts = parts
        self.now = "to_timestamp($4)" if parts.get("mistake") == "client-clock" else "clock_timestamp()"
        self.session = Session(init["nodes"][0], "SET TIME ZONE 'America/Lima'" if parts["store"] == "local-time" else "")
        self.session.query(f"CREATE TABLE IF NOT EXISTS leases (name text PRIMARY KEY, owner text, {COLUMNS[parts['store']]})")
        if parts.get("extra") == "second-key":
            self.session.query("CREATE TABLE IF NOT EXISTS uses (name text)")
        for step in ("take", "renew", "release"):
            if parts[step] == "function":
                for checked in (False, True):
                    head = f"{self.function(step, checked)}(text, text, int, float8) RETURNS boolean"
                    self.session.query(f"CREATE OR REPLACE FUNCTION {head} LANGUAGE sql AS $$ {self.statement(step, checked)} $$")

    def function(self, step: str, checked: bool) -> str:
        return f"try_{step}" if checked else f"do_{step}"

    def statement(self, step: str, checked: bool) -> str:
        end = f"{self.now} + $3 * interval '1 ms'"
        if step == "take":
            condition = f"WHERE leases.until <= {self.now}" if checked else ""
            return f"INSERT INTO leases VALUES ($1, $2, {end}) ON CONFLICT (name) DO UPDATE SET owner = $2, until = {end} {condition} RETURNING true"
        change = "DELETE FROM leases"
        if step == "renew":
            change = f"UPDATE leases SET until = {end}"
        elif self.parts["store"] == "kept-row":
            change = "UPDATE leases SET owner = NULL, until = '-infinity'"
        return f"{change} WHERE name = $1 AND until > {self.now} {'AND owner = $2' if checked else ''} RETURNING true"

    def bind(self, sql: str, name: str, owner: str, ttl: int = 0) -> str:
        for number, value in enumerate((name, owner, ttl, time.time()), 1):
            sql = sql.replace(f"${number}", repr(value))
        return sql

    def ping(self) -> None:
        self.session.query("SELECT 1")  # sends SELECT

    def count(self, name: str) -> None:
        self.session.query(f"INSERT INTO uses VALUES ({name!r})")  # sends INSERT

    def allows(self, step: str, name: str, owner: str) -> bool:
        held = f"SELECT true FROM leases WHERE name = $1 AND until > {self.now}"
        if step == "take":
            return not self.session.query(self.bind(held, name, owner))  # sends SELECT leases WHERE name, until →
        return self.session.query(self.bind(held + " AND owner = $2", name, owner))  # sends SELECT leases WHERE name, until, owner

    def change(self, step: str, name: str, owner: str, ttl: int, checked: bool) -> bool:
        way, sql = self.parts[step], self.statement(step, checked)
        if way == "sweep":
            expired = f"AND until <= {self.now}" if checked else ""
            self.session.query(self.bind(f"DELETE FROM leases WHERE name = $1 {expired}", name, owner))  # sends DELETE
            sql = self.statement(step, checked=True)
        if way == "logged":
            self.session.query(self.bind("INSERT INTO leases VALUES ($2, $2, '-infinity')", name, owner))  # sends INSERT
        if way == "function":
            sql = f"SELECT {self.function(step, checked)}($1, $2, $3, $4)"
        sql = self.bind(sql, name, owner, ttl)
        if way == "pipeline":
            return self.session.pipeline(sql)  # sends INSERT|UPDATE|DELETE|COMMIT
        if way != "transaction":
            return self.session.query(sql)  # sends INSERT|UPDATE|DELETE|try_|do_
        self.session.query("BEGIN")
        changed = self.session.query(sql)  # sends INSERT|UPDATE|DELETE
        self.session.query("COMMIT")  # sends COMMIT
        return changed
