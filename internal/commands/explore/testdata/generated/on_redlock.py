"""Redlock: each step goes to all servers, and a majority decides."""
from typing import Any, Optional

import on_redis


class Store:
    def __init__(self, init: dict[str, Any], parts: dict[str, str]) -> None:
        self.stores = [on_redis.Store({**init, "nodes": [address]}, parts) for address in init["nodes"]]
        self.mistake = parts.get("mistake")
        self.earlier_votes = 0

    def ping(self) -> None:
        self.stores[0].ping()

    def count(self, name: str) -> None:
        self.stores[0].count(name)

    def ask(self, store: on_redis.Store, step: str, name: str, owner: str, ttl: int, checked: bool) -> Optional[bool]:
        """Returns None after an error."""
        try:
            return store.change(step, name, owner, ttl, checked)
        except OSError:
            return None

    def change(self, step: str, name: str, owner: str, ttl: int, checked: bool) -> bool:
        if step == "release" and self.mistake == "first-release-only":
            return any(self.ask(store, step, name, owner, ttl, checked) for store in self.stores)
        replies = [self.ask(store, step, name, owner, ttl, checked) for store in self.stores]
        if self.wins(step, replies):
            return True
        if step == "take" and self.mistake != "no-clean-up":
            self.change("release", name, owner, ttl, True)
        if step == "renew" and None in replies:
            raise ConnectionError("too few servers have answered")
        return False

    def wins(self, step: str, replies: list[Optional[bool]]) -> bool:
        votes = replies.count(True)
        if self.mistake == f"{step}-on-minority":
            return votes > 0
        if step == "take" and self.mistake == "all-must-answer" and None in replies:
            return False
        if step == "take" and self.mistake == "error-is-a-vote":
            votes += replies.count(None)
        if step == "take" and self.mistake == "sum-of-tries":
            votes += self.earlier_votes
            self.earlier_votes = 0 if votes > len(replies) // 2 else votes
        return votes > len(replies) // 2
