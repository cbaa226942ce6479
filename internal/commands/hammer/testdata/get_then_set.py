"""A wrong lock: two workers may both find the key free."""
from __future__ import annotations

import secrets
from typing import Any

from hostkit import Grant, serve
from hostkit_redis import Redis, encode

RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0'


class Lock:
    def __init__(self, init: dict[str, Any]) -> None:
        self.ttl = int(init["ttl_ms"])
        self.redis = Redis(init["nodes"][0], init.get("password"))
        self.connection = self.redis.connect(self.redis.master())

    def acquire(self, name: str) -> Grant | None:
        owner = secrets.token_hex(16)
        self.connection.sendall(encode(("GET", name)))
        if self.connection.recv(1024) != b"$-1\r\n":
            return None
        self.redis.ask("SET", name, owner, "PX", self.ttl)
        return Grant(lambda: self.redis.eval(RELEASE, name, owner) == 1, owner=owner)


if __name__ == "__main__":
    serve(lambda init: Lock(init).acquire)
