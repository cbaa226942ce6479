"""An advisory lock that promises to report a loss. "slow" looks at its session every two leases, and "deaf" never."""
import os
import sys
import threading
from typing import Any, Optional

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
from hostkit import Grant, serve
from on_postgres import Session


def watch(session: Session, over: threading.Event, pause: float) -> None:
    try:
        while not over.wait(pause):
            session.query("SELECT true")
    except OSError:
        over.set()


def acquire(init: dict[str, Any]) -> Optional[Grant]:
    session, over = Session(init["nodes"][0], ""), threading.Event()
    if not session.query("SELECT pg_try_advisory_lock(7)"):
        return None
    if "slow" in sys.argv:
        threading.Thread(target=watch, args=(session, over, 2 * init["ttl_ms"] / 1000), daemon=True).start()

    def release() -> bool:
        over.set()
        return session.query("SELECT pg_advisory_unlock(7)")

    return Grant(release, lost=over.is_set)


serve(lambda init: lambda name: acquire(init))
