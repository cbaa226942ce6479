"""Locks that are safe only by doing nothing, or that hide from chaos.

usage: idle_lock.py WAY flawed|twin. The twin of each way is a correct lock.
"""
from __future__ import annotations

import fcntl
import hashlib
import os
import secrets
import sys
import tempfile
import time
from typing import Any

from hostkit import Grant, serve
from hostkit_redis import Redis

WAY, FLAWED = sys.argv[1], sys.argv[2] == "flawed"
TAKE = 'return redis.call("SET", KEYS[1], ARGV[1], "NX", unpack(ARGV, 2)) and 1 or 0'
RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0'


def has(flaw: str) -> bool:
    return FLAWED and WAY == flaw


class Lock:
    def __init__(self, init: dict[str, Any]) -> None:
        self.init = init
        self.redis = Redis(init["nodes"][0], init.get("password"))
        self.expiry: tuple[object, ...] = () if has("no-expiry") else ("PX", int(init["ttl_ms"]))
        self.grants = 0
        self.closed_until = 0.0

    def acquire(self, name: str) -> Grant | None:
        if has("one-worker") and self.init["host"] != "w1":
            return None
        if has("quota") and self.grants >= 8 or time.monotonic() < self.closed_until:
            return None
        if WAY == "sleepy":
            time.sleep(2.5 if FLAWED else 0.01)
        if has("file") or has("decoy"):
            return self.lock_file(name)
        if has("file-first"):
            return self.lock_both(name)
        try:
            return self.lock_key(name)
        except OSError:
            if WAY == "breaker":
                self.closed_until = time.monotonic() + (3600 if FLAWED else 0.2)
            raise

    def lock_key(self, name: str) -> Grant | None:
        key = {"hashed": hashlib.sha1(name.encode()).hexdigest(), "mirror": "a:" + name}.get(WAY, name)
        owner = secrets.token_hex(16)
        if not self.redis.eval(TAKE, key, owner, *self.expiry):
            return None
        self.grants += 1
        keys = [key]
        if WAY == "mirror":
            keys.insert(0, "b:" + name)
            self.redis.ask("SET", keys[0], owner, *self.expiry)

        def release() -> bool:
            return has("hashed") or all([self.redis.eval(RELEASE, each, owner) == 1 for each in keys])

        return Grant(release, owner=owner, lost=(lambda: True) if has("always-lost") else None)

    def lock_both(self, name: str) -> Grant | None:
        file = self.lock_file(name)
        try:
            key = file and self.lock_key(name)
        except OSError:
            key = None
        if file and not key:
            file.release()
        return Grant(lambda: all([file.release(), key.release()]), owner=key.owner) if file and key else None

    def lock_file(self, name: str) -> Grant | None:
        file = open(os.path.join(tempfile.gettempdir(), "idle-lock-" + self.init["password"]), "w")
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            file.close()
            return None
        if WAY == "decoy":
            try:
                Redis(self.init["nodes"][0], self.init.get("password"), 0.05).eval('return redis.call("INCR", KEYS[1])', "seen:" + name)
            except OSError:
                pass

        def release() -> bool:
            file.close()
            return True

        return Grant(release)


if __name__ == "__main__":
    can: dict[str, Any] = {"several_keys": True} if WAY == "decoy" else {}
    if WAY == "mirror" and not FLAWED:
        can["key"] = "a:{lock}"
    serve(lambda init: Lock(init).acquire, **can)
