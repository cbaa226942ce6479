"""The Lock of redis-py as a host of lockchaos. The argument is the form: acquire, with or asyncio."""
from __future__ import annotations

import concurrent.futures
import contextlib
import contextvars
import importlib
import sys
import threading
import time
from typing import Any, Callable, Optional

import redis
from hostkit import ENDLESS, Grant, awaited, on_cancel, serve
from hostkit_block import sentinel_client

FORM = sys.argv[1] if len(sys.argv) > 1 else "acquire"
POLL_MS = 100  # the default of sleep
Acquire = Callable[..., Optional[Grant]]
asked_at: contextvars.ContextVar[float] = contextvars.ContextVar("asked_at")  # of each thread or task


def connect(module: Any, init: dict[str, Any]) -> Any:
    """Returns a client that notes the time of its last command: after a wait, the lease begins then."""
    host, port = init["nodes"][0].rsplit(":", 1)
    options = init.get("options", {})
    settings: dict[str, Any] = {name: options[name] / 1000 for name in ("socket_timeout", "socket_connect_timeout") if options.get(name)}
    if "retries" in options:
        retry, backoff = (importlib.import_module(name) for name in (module.__name__ + ".retry", "redis.backoff"))
        settings["retry"] = retry.Retry(backoff.NoBackoff(), options["retries"])
    of_sentinels = dict(settings)
    if options.get("retry_on_readonly"):
        settings["retry_on_error"] = [redis.exceptions.ReadOnlyError]
    if init.get("sentinel"):
        client = sentinel_client(module.__name__, init, sentinel_kwargs=of_sentinels, **settings)
    else:
        client = module.StrictRedis(host=host, port=int(port), password=init.get("password"), **settings)
    execute = client.execute_command

    def timed(*words: Any, **options: Any) -> Any:
        asked_at.set(time.monotonic())
        return execute(*words, **options)

    client.execute_command = timed
    return client


def new_lock(client: Any, name: str, wait_ms: float, ttl_ms: float) -> Any:
    return client.lock(name, timeout=ttl_ms / 1000, sleep=POLL_MS / 1000, blocking_timeout=None if wait_ms >= ENDLESS else wait_ms / 1000)


def open_blocking(init: dict[str, Any]) -> Acquire:
    client = connect(redis, init)

    def acquire(name: str, wait_ms: float = 0, ttl_ms: float = init["ttl_ms"]) -> Optional[Grant]:
        lock = new_lock(client, name, wait_ms, ttl_ms)
        block = contextlib.ExitStack()
        if FORM == "with":
            block.enter_context(lock)
        elif not lock.acquire(blocking=wait_ms > 0):
            return None

        def top_up() -> Any:  # before reacquire() existed, extend() could only add time
            return lock.extend(max(1, ttl_ms - max(0, client.pttl(name) or 0)) / 1000)

        return Grant(block.close if FORM == "with" else lock.release, getattr(lock, "reacquire", top_up), since=asked_at.get())

    return acquire


def open_asyncio(init: dict[str, Any]) -> Acquire:
    import asyncio

    try:
        client = connect(importlib.import_module("redis.asyncio"), init)
    except ModuleNotFoundError as missing:
        raise NotImplementedError(f"this version has no module {missing.name}") from missing

    def run(call: Callable[[], Any]) -> Any:
        begun = threading.Event()
        stop: concurrent.futures.Future[None] = concurrent.futures.Future()

        async def in_loop() -> Any:
            loop = asyncio.get_running_loop()
            task = asyncio.ensure_future(call())
            stop.add_done_callback(lambda _: task.cancel() if not begun.is_set() else loop.call_soon_threadsafe(task.cancel))
            begun.set()
            return await task

        on_cancel(lambda: stop.set_result(None))
        return awaited(in_loop())

    def release(lock: Any) -> Any:
        try:
            return run(lock.release)
        except concurrent.futures.CancelledError:  # a program tries again as it cleans up
            return run(lock.release)

    def acquire(name: str, wait_ms: float = 0, ttl_ms: float = init["ttl_ms"], **_: Any) -> Optional[Grant]:
        lock = new_lock(client, name, wait_ms, ttl_ms)

        async def take() -> Optional[float]:
            return asked_at.get() if await lock.acquire(blocking=wait_ms > 0) else None

        since = run(take)
        return None if since is None else Grant(lambda: release(lock), lambda: run(lock.reacquire), since=since)

    return acquire


serve(open_asyncio if FORM == "asyncio" else open_blocking, redis.exceptions.LockError, wait=True, poll_ms=POLL_MS, ttl=True, clients=True,
      threads=True, names=True, endless=True, release_twice=True, tells_loss=True, cancel=FORM == "asyncio", cancel_any=FORM == "asyncio")
