"""A lock that is made from parts. Each argument is PART=CHOICE, and generated_test.go has the choices."""
import contextlib
import hashlib
import os
import sys
import threading
import time
from typing import Any, Callable, Optional

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
from hostkit import Grant, TooLate, serve
from hostkit_block import serve_block

PARTS = dict(argument.split("=") for argument in sys.argv[1:])
MISTAKE = PARTS.get("mistake")
EXTRA = PARTS.get("extra")
FIXED_LEASE_MS = 4000

if PARTS["server"] == "redis":
    from on_redis import Store
elif PARTS["server"] == "redlock":
    from on_redlock import Store
else:
    from on_postgres import Store


class Client:
    newest: Optional["Client"] = None

    def __init__(self, init: dict[str, Any]) -> None:
        self.store = Store(init, PARTS)
        self.mutex = threading.Lock()
        self.broken = False
        self.renews = MISTAKE != "idle-watchdog"
        self.identity = os.urandom(8).hex()
        self.ttl_ms = FIXED_LEASE_MS if PARTS["lease"] == "fixed" else int(init["ttl_ms"])
        self.sent_ms = {"short-lease": self.ttl_ms // 10, "long-lease": self.ttl_ms * 10}.get(MISTAKE, self.ttl_ms)
        Client.newest = self
        if EXTRA == "health-check":
            threading.Thread(target=self.check_health, daemon=True).start()

    def aside(self, command: Callable[..., Any], *arguments: Any) -> None:
        """Sends a command on whose result nothing depends."""
        with self.mutex, contextlib.suppress(Exception):
            command(*arguments)

    def check_health(self) -> None:
        while Client.newest is self:
            self.aside(self.store.ping)
            time.sleep(self.ttl_ms / 2300)

    def change(self, step: str, name: str, owner: str) -> bool:
        """Takes a free lock, or renews or releases that of the owner."""
        racy = MISTAKE == f"racy-{step}"
        checked = not racy and MISTAKE != f"blind-{step}"
        with self.mutex:
            if self.broken:
                raise ConnectionError("the connection is closed")
            try:
                if racy and not self.store.allows(step, name, owner):
                    return False
                return self.store.change(step, name, owner, self.sent_ms, checked)
            except ConnectionError:
                self.broken = MISTAKE == "no-reconnect" and step == "take"
                if MISTAKE == "swallowed-error" and step == "take":
                    return False
                raise

    def acquire(self, name: str) -> Optional[Grant]:
        keys = {"fixed": "nightly-report", "hashed": hashlib.sha1(name.encode()).hexdigest()}
        hold = Hold(self, keys.get(PARTS.get("name"), name))
        if not hold.lease("take"):
            return None
        if EXTRA == "timer":
            threading.Thread(target=hold.tidy_up, daemon=True).start()
        if PARTS["renewer"] == "watchdog":
            threading.Thread(target=hold.keep, daemon=True).start()
            return Grant(hold.release, lost=hold.lost)
        return Grant(hold.release, hold.extend if PARTS["renewer"] == "caller" else None)

    def run(self, name: str, work: Callable[..., None]) -> None:
        grant = self.acquire(name)
        while not grant and PARTS["shape"] == "waiting-block":
            time.sleep(self.ttl_ms / 7000)
            grant = self.acquire(name)
        if grant:
            work(lost=None if PARTS.get("signal") == "none" else grant.lost, extend=grant.extend)
            grant.release()


class Hold:
    def __init__(self, client: Client, name: str) -> None:
        self.client, self.name = client, name
        self.owner = client.identity if MISTAKE == "reused-owner" else os.urandom(8).hex()
        self.end = 0.0
        self.over = threading.Event()
        self.tidied = False

    def lease(self, step: str) -> bool:
        end = time.monotonic() + self.client.ttl_ms / 1000
        if not self.client.change(step, self.name, self.owner) or self.tidied:
            return False
        if EXTRA == "second-key" and step == "take":
            self.client.aside(self.client.store.count, self.name)
        if time.monotonic() >= end and MISTAKE != f"late-{step}":
            raise TooLate
        self.end = end
        return True

    def tidy_up(self) -> None:
        """Releases a lock whose lease has ended during its work."""
        while not self.over.wait(min(self.end - time.monotonic(), 3600)):
            if time.monotonic() >= self.end:
                self.tidied = True  # an extend may still be under way
                self.client.aside(self.client.store.change, "release", self.name, self.owner, 0, True)
                return

    def extend(self) -> bool:
        return self.lease("renew") or MISTAKE == "ignored-refusal"

    def keep(self) -> None:
        if not self.client.renews:
            self.end = float("inf")
            return
        while not self.over.wait(self.client.ttl_ms / 4000) and not self.lost():
            try:
                if not self.lease("renew"):
                    self.over.set()
            except TooLate:
                self.over.set()
            except OSError:
                if MISTAKE == "dying-watchdog":
                    self.end = float("inf")
                    self.client.renews = PARTS.get("heartbeat") != "shared"
                    raise

    def lost(self) -> bool:
        if time.monotonic() >= self.end:
            self.over.set()
        return self.over.is_set()

    def release(self) -> bool:
        self.over.set()
        if MISTAKE == "idle-release":
            self.client.change("release", self.name, "nobody")
            return True
        released = self.client.change("release", self.name, self.owner)
        if MISTAKE == "raising-release":
            raise KeyError("no such hold")
        return released


def open_lock(init: dict[str, Any]) -> Callable[[str], Optional[Grant]]:
    return Client(init).acquire


if PARTS.get("shape", "grant") == "grant":
    serve(open_lock)
else:
    serve_block(lambda init: Client(init).run, silent_loss=MISTAKE == "idle-watchdog" and PARTS.get("signal") == "none")
