"""Two locks that take over with GETSET. The argument names a class."""
import os
import sys
import time
from typing import Any, Optional

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts/testdata/locks"))
from plain import Grant, Lock


class TwoSwitches(Lock):
    """The holder must release before the GET, and a rival must take the lock after it."""

    can: dict[str, Any] = {}

    def take(self) -> bool:
        if super().take():
            return True
        if self.redis.call("GET", self.key) is not None:
            return False
        self.redis.call("SET", self.key, self.owner, "PX", self.ttl, "GET")
        return True


class LateTakeover(Lock):
    """The value is the end of the lease. The acquire does not look at the time that it has taken."""

    can = {"block": True}

    def acquire(self) -> Optional[Grant]:
        now = time.time()
        self.owner = str(now + self.ttl / 1000)
        is_new = self.redis.call("SETNX", self.key, self.owner)
        if is_new or self.has_ended(now, "GET", self.key) and self.has_ended(now, "GETSET", self.key, self.owner):
            return Grant(lambda: bool(self.release()))
        return None

    def has_ended(self, now: float, *command: str) -> bool:
        return float(self.redis.call(*command) or 0) <= now


CASE = globals()[sys.argv[1]]
CASE.run(**CASE.can)
