"""django-pglock as a host of lockchaos. The argument is the form: session or transaction."""
from __future__ import annotations

import contextlib
import io
import sys
from typing import Any, Callable, Optional, cast

import django
from django.conf import settings
from django.db import connections, transaction
from hostkit import ENDLESS, Grant, serve

IN_TRANSACTION = sys.argv[1:] == ["transaction"]
# serve needs the abilities before it reads init, which is the first line.
SCALES = b'"own_timeouts"' not in cast(io.BufferedReader, sys.stdin.buffer).peek()
settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.postgresql"}}, INSTALLED_APPS=["pglock", "pgactivity"])
django.setup()


def open_database(init: dict[str, Any]) -> Callable[..., Optional[Grant]]:
    """Each client has its own alias, and Django gives each thread its own connection."""
    import pglock

    hosts, ports = zip(*(node.rsplit(":", 1) for node in init["nodes"]))
    alias = ",".join(init["nodes"])
    connections.settings[alias] = {
        **connections.settings["default"], "NAME": "template1", "USER": "postgres", "PASSWORD": init["password"], "HOST": ",".join(hosts), "PORT": ",".join(ports),
        "CONN_MAX_AGE": None, "OPTIONS": {"sslmode": "disable", "target_session_attrs": "read-write", **({"connect_timeout": 2} if SCALES else {})},
    }

    def acquire(name: str, wait_ms: float = 0) -> Optional[Grant]:
        connections[alias].close_if_unusable_or_obsolete()  # as before each request
        with contextlib.ExitStack() as block:
            if IN_TRANSACTION:
                block.enter_context(transaction.atomic(using=alias))
            timeout = None if wait_ms >= ENDLESS else wait_ms / 1000
            lock = pglock.advisory(name, using=alias, timeout=timeout, **({"xact": True} if IN_TRANSACTION else {}))
            if lock.acquire():
                if not IN_TRANSACTION:
                    block.callback(lock.release)
                return Grant(block.pop_all().close, lost=lambda: False)  # nothing tells a holder of the end of its session
        return None

    return acquire


serve(open_database, wait=True, endless=True, clients=True, silent_loss=True, scaled="connect_timeout 2 s (usually none)" if SCALES else "")
