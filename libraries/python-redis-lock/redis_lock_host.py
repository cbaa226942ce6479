"""python-redis-lock as a host of lockchaos. The argument is the form: renew or extend."""
from __future__ import annotations

import io
import math
import sys
import threading
import time
from typing import Any, Callable, Optional, cast

import redis
import redis_lock
from hostkit import ENDLESS, Grant, serve
from hostkit_block import sentinel_client
from redis.backoff import ConstantBackoff
from redis.retry import Retry

RENEWS = sys.argv[1:] != ["extend"]
POLL_MS = 100
RETRY_MS = 100
# serve needs the abilities before it reads init, which is the first line.
INIT = cast(io.BufferedReader, sys.stdin.buffer).peek()
SCALES = b'"own_timeouts"' not in INIT and b'"sentinels"' not in INIT  # a client from master_for has no back-off


def open_client(init: dict[str, Any]) -> Callable[..., Optional[Grant]]:
    host, port = init["nodes"][0].rsplit(":", 1)
    timeout = init.get("options", {}).get("socket_timeout")
    settings: dict[str, Any] = {"socket_timeout": timeout / 1000} if timeout else {}
    if init.get("options", {}).get("retry_on_readonly"):
        settings["retry_on_error"] = [redis.exceptions.ReadOnlyError]
    if init.get("sentinel"):
        client = sentinel_client("redis", init, **settings)
    else:
        client = redis.StrictRedis(host, int(port), password=init.get("password"), **settings)
    if SCALES:
        retry = client.get_retry()  # by default, its pauses grow to a whole lease
        client.set_retry(Retry(ConstantBackoff(RETRY_MS / 1000), retry.get_retries()))
    expire = math.ceil(init["ttl_ms"] / 1000)
    plain_set, tried = client.set, threading.local()

    def timed_set(*words: Any, **options: Any) -> Any:  # after a wait, the lease begins with the last try
        tried.at = time.monotonic()
        return plain_set(*words, **options)

    client.set = timed_set

    def acquire(name: str, wait_ms: float = 0) -> Optional[Grant]:
        lock = redis_lock.Lock(client, name, expire=expire, auto_renewal=RENEWS)
        got = lock.acquire() if wait_ms >= ENDLESS else take(lock, expire, time.monotonic() + wait_ms / 1000)
        if not got:
            return None
        if RENEWS:
            return Grant(lock.release, lost=lambda: False)  # the library tells nobody of a loss
        return Grant(lock.release, lock.extend, since=tried.at)

    return acquire


def take(lock: Any, expire: int, end: float) -> bool:
    """The library waits only for whole seconds, and at most for one lease. The host polls for the rest."""
    while True:
        seconds = min(expire, math.floor(end - time.monotonic() + 0.01))
        if lock.acquire(timeout=seconds) if seconds > 0 else lock.acquire(blocking=False):
            return True
        if time.monotonic() >= end:
            return False
        if seconds <= 0:
            time.sleep(POLL_MS / 1000)


serve(open_client, redis_lock.NotAcquired, wait=True, poll_ms=POLL_MS, silent_loss=RENEWS, clients=True, key="lock:{lock}",
      threads=True, names=True, endless=True, release_twice=True, ends=RENEWS, tells_loss=True,
      scaled=f"back-off of redis-py {RETRY_MS} ms (usually up to 1000)" if SCALES else "")
