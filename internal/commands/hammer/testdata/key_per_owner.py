"""A wrong lock: each owner has its own key, so nobody is ever refused."""
from __future__ import annotations

import secrets
from typing import Any

from hostkit import Grant, serve
from hostkit_redis import Redis


class Lock:
    def __init__(self, init: dict[str, Any]) -> None:
        self.ttl = int(init["ttl_ms"])
        self.redis = Redis(init["nodes"][0], init.get("password"))
        self.redis.connect(self.redis.master())

    def acquire(self, name: str) -> Grant:
        key = f"{secrets.token_hex(8)}/{name}"
        self.redis.ask("SET", key, "1", "NX", "PX", self.ttl)
        return Grant(lambda: self.redis.ask("DEL", key).startswith(":1"))


if __name__ == "__main__":
    serve(lambda init: Lock(init).acquire)
