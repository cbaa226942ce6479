"""Inserts a row unless one exists. The first argument says how it sends that, and the others are the table's constraint."""
import os
import sys
from typing import Any, Optional

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
from hostkit import Grant, serve
from on_postgres import Session, message


def send(session: Session, sql: str) -> bool:
    if sys.argv[1] == "extended":
        return session.exchange(message(b"P", b"\0" + sql.encode() + bytes(3)) + message(b"B", bytes(8)) + message(b"E", bytes(5)) + message(b"S"))
    return session.query(f"BEGIN; {sql}; COMMIT;" if sys.argv[1] == "transaction" else sql)


def acquire(session: Session) -> Optional[Grant]:
    try:
        if not send(session, "INSERT INTO held SELECT 'job' WHERE NOT EXISTS (SELECT FROM held) RETURNING true"):
            return None
    except OSError as error:
        if "23505" in str(error):  # the unique key refuses it
            return None
        raise
    return Grant(lambda: send(session, "DELETE FROM held RETURNING true"))


def open_lock(init: dict[str, Any]) -> Any:
    session = Session(init["nodes"][0], "")
    session.query(f"CREATE TABLE IF NOT EXISTS held (name text {' '.join(sys.argv[2:])})")
    return lambda name: acquire(session)


serve(open_lock)
