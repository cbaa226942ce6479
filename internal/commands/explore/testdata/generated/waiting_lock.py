"""An advisory lock whose acquire waits until the server's timeout. With "pooled", another session sends the unlock."""
import os
import sys
from typing import Any, Callable

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
from hostkit_block import serve_block
from on_postgres import Session


def open_lock(init: dict[str, Any]) -> Callable[[str, Callable[[], Any]], None]:
    locker = Session(init["nodes"][0], "SET lock_timeout = 5000")
    unlocker = Session(init["nodes"][0], "") if "pooled" in sys.argv else locker

    def run(name: str, work: Callable[[], Any]) -> None:
        locker.query(f"SELECT pg_advisory_lock(hashtext('{name}'))")
        try:
            work()
        finally:
            unlocker.query(f"SELECT pg_advisory_unlock(hashtext('{name}'))")

    return run


serve_block(open_lock)
