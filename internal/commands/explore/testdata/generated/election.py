"""A leader election from parts. Each argument chooses one, as in shape=thread. It is correct without mistake=."""
import os
import socket
import sys
import threading
import time
import uuid
from typing import Any

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
import on_postgres
import on_redis
from hostkit_election import Candidate, Election, serve

PARTS = dict(argument.split("=") for argument in sys.argv[1:])
MISTAKE = PARTS.get("mistake")
FIXED_LEASE = 30


class AdvisoryStore:
    STATEMENTS = {"take": "SELECT pg_try_advisory_lock(7)", "renew": "SELECT true", "release": "SELECT pg_advisory_unlock(7)"}

    def __init__(self, init: dict[str, Any], parts: dict[str, str]) -> None:
        self.session = on_postgres.Session(init["nodes"][0], "")

    def change(self, step: str, name: str, owner: str, ttl: int, checked: bool) -> bool:
        return self.session.query(self.STATEMENTS[step])  # sends SELECT


def open_store(c: Candidate) -> Any:
    kind = AdvisoryStore if PARTS["store"] == "advisory" else {"redis": on_redis, "postgres": on_postgres}[PARTS["server"]].Store
    return kind({"nodes": c.nodes, "password": c.password}, PARTS)


class Elector:
    def __init__(self, c: Candidate) -> None:
        self.candidate = c
        self.ttl = FIXED_LEASE if PARTS["lease"] == "fixed" else c.ttl
        self.name = "scheduler" if PARTS["name"] == "fixed" else c.name
        socket.setdefaulttimeout(None if MISTAKE == "no-timeout" else self.ttl / 2)
        self.store = open_store(c)
        self.owner = uuid.uuid4().hex
        self.leading = False
        self.deadline = 0.0
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def send(self, step: str) -> bool:
        if MISTAKE == f"racy-{step}" and not self.store.allows(step, self.name, self.owner):
            return False
        checked = MISTAKE not in (f"racy-{step}", f"blind-{step}")
        return self.store.change(step, self.name, self.owner, round(self.ttl * 1000), checked)

    def set_role(self, leading: bool) -> None:
        if leading != self.leading and PARTS["tells"] == "events":
            self.candidate.changed(leading)
        self.leading = leading

    def is_leader(self) -> bool:
        return self.leading and (PARTS["tells"] == "flag" or time.monotonic() < self.deadline)

    def renew(self) -> bool:
        if MISTAKE == "short-term":
            return False
        return MISTAKE in ("deaf", "no-renewal") or self.send("renew") or MISTAKE == "ignored-refusal"

    def send_extra(self) -> None:
        if PARTS.get("extra") == "health-check":
            self.store.ping()
        if PARTS.get("extra") == "second-key":
            self.store.count(self.name)

    def tick(self) -> bool:
        sent = time.monotonic()
        try:
            self.send_extra()
            self.set_role(self.renew() if self.leading else self.send("take"))
            self.deadline = sent + self.ttl
        except Exception:
            if MISTAKE == "dying-follower" and not self.leading:
                raise
            if MISTAKE != "ignored-error":
                self.set_role(False)
        return self.leading

    def run(self) -> None:
        while not self.stopping.is_set():
            led = self.leading
            self.tick()
            if MISTAKE == "one-term" and led and not self.leading:
                return
            self.stopping.wait(self.ttl / 3)

    def start(self) -> None:
        if PARTS.get("first") == "in-start":
            self.tick()
        self.thread.start()

    def stop(self) -> None:
        self.stopping.set()
        if MISTAKE != "hasty-stop" or self.leading:
            self.thread.join()
        self.release()

    def release(self) -> None:
        led = self.leading
        if MISTAKE != "kept-flag":
            self.set_role(False)
        if led and MISTAKE != "kept-session":
            self.send("release")


def make(c: Candidate) -> Election:
    e = Elector(c)
    leads = None if PARTS["tells"] == "events" else e.is_leader
    if PARTS["shape"] == "tick":
        return Election(tick=e.tick, every=e.ttl / 3, release=e.release, leads=leads)
    if PARTS["shape"] == "run":
        return Election(run=e.run, stop=e.stopping.set, release=e.release, leads=leads)
    if PARTS["shape"] == "no-stop":
        return Election(run=e.run, leads=leads)
    return Election(start=e.start, stop=e.stop, leads=leads)


serve(make)
