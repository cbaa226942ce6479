"""A host for a lock that runs work inside itself: a with block, a decorator, or a callback.

    def open(init):
        client = redis.Redis.from_url(redis_url(init))

        def run(name, work):
            with my_lock(client, name, init["ttl_ms"]) as got:
                if got:
                    work()

        return run

    serve_block(open, LockBusy)

Write run as your program uses the lock. work() returns when chaos wants the release. If run ends without calling
work, or raises one of the named exceptions, the lock was busy. It may also wait. open and run may be async: then
await work().

work(lost=..., extend=..., token=...) passes on what the lock offers to its holder, as in a Grant. A cancel of the
work also tells of a loss.
"""
from __future__ import annotations

import importlib
import queue
import sys
import threading
from concurrent.futures import Future
from typing import Any, Callable

from hostkit import Ambiguous, Grant, awaited, divert_output, postgres_url, redis_url, serve

__all__ = ["postgres_url", "redis_clients", "redis_url", "serve_block"]

Run = Callable[[str, Callable[..., Any]], Any]


def redis_clients(init: dict[str, Any], **options: Any) -> list[Any]:
    """Returns a client of redis-py for each server. For Sentinel, it returns one that follows the master.

    Each client has the retries of Redis.from_url(url, **options): none, unless the options ask for them. As in
    redis.Sentinel, the Sentinels get sentinel_kwargs, or else only the options that begin with socket_.
    """
    if init.get("sentinel"):
        return [sentinel_client("redis", init, **options)]
    redis = importlib.import_module("redis")  # the rest of the kit needs no package
    options["password"] = init.get("password")
    options.pop("min_other_sentinels", None)
    options.pop("sentinel_kwargs", None)
    if redis.VERSION >= (6,):
        options.setdefault("retry", None)  # Redis() would add retries, unlike from_url and master_for
    return [redis.Redis(*_host_and_port(address), **options) for address in init["nodes"]]


def sentinel_client(package: str, init: dict[str, Any], **options: Any) -> Any:
    """Returns Sentinel(..., **options).master_for(...) of the package redis or redis.asyncio."""
    group = init["sentinel"]
    options["password"] = init.get("password")
    sentinel_kwargs = options.pop("sentinel_kwargs", None)
    if sentinel_kwargs is None:
        sentinel_kwargs = {name: value for name, value in options.items() if name.startswith("socket_")}
    sentinel = importlib.import_module(package + ".sentinel").Sentinel(
        [_host_and_port(address) for address in group["sentinels"]],
        sentinel_kwargs={**sentinel_kwargs, "password": options["password"]},
        **options,
    )
    discover = sentinel.discover_master

    def proxy_of(master: tuple[str, int]) -> tuple[str, int]:  # a worker reaches each server only through a proxy of chaos
        return _host_and_port(group["addresses"]["{}:{}".format(*master)])

    async def discover_async(name: str) -> tuple[str, int]:
        return proxy_of(await discover(name))

    if package == "redis.asyncio":
        sentinel.discover_master = discover_async
    else:
        sentinel.discover_master = lambda name: proxy_of(discover(name))
    return sentinel.master_for(group["master"])


def _host_and_port(address: str) -> tuple[str, int]:
    host, port = address.rsplit(":", 1)
    return host, int(port)


def serve_block(open: Callable[[dict[str, Any]], Any], *refusals: type[BaseException], **can: Any) -> None:
    """Runs the host. refusals and can are as for serve."""

    def open_blocks(init: dict[str, Any]) -> Callable[[str], Grant | None]:
        run: Run = awaited(open(init))
        return lambda name: Block(run, name).enter()

    divert_output()
    serve(open_blocks, *refusals, **can, block=True)


class Block:
    """One call of run, which stays in its work until the release."""

    def __init__(self, run: Run, name: str) -> None:
        self.run = run
        self.name = name
        self.grant: Grant | None = None
        self.entered: Future[Grant | None] = Future()
        self.left: Future[None] = Future()
        # Hands the work a future for the answer of an extend, or None for its end.
        self.order: Callable[[Future[Any] | None], object]

    def enter(self) -> Grant | None:
        Worker.of_this_thread().blocks.put(self)
        return self.entered.result()

    def extend(self) -> Any:
        answer: Future[Any] = Future()
        self.order(answer)
        return answer.result()

    def release(self) -> None:
        self.order(None)
        self.left.result()

    def run_to_end(self) -> None:
        try:
            awaited(self.run(self.name, self.work))
            if self.grant and not self.entered.done():
                raise Ambiguous("the work was called, but never ran: await it")
        except BaseException as error:
            self.abandon()
            self.awaited_end().set_exception(error)
        else:
            self.awaited_end().set_result(None)

    def awaited_end(self) -> Future[Any]:
        if self.entered.done():
            return self.left
        return self.entered

    def abandon(self) -> None:
        """Reports a loss if the lock has ended the work before the release."""
        if self.grant and not self.grant.over:
            self.grant.over = True
            self.grant.report_loss()

    def work(self, *_: object, lost: Callable[[], bool] | None = None, extend: Any = None, token: int = 0) -> Any:
        if self.grant:
            raise Ambiguous("the lock has started the work twice: test it as an election")
        if lost is not None and not callable(lost):
            raise Ambiguous(f"lost is {lost!r}: pass a function")
        self.grant = Grant(self.release, self.extend if extend else None, lost, token=token)
        if in_event_loop():
            return self.work_in_task(extend)
        return self.work_in_thread(extend)

    def work_in_thread(self, extend: Callable[[], Any]) -> None:
        orders: queue.SimpleQueue[Future[Any] | None] = queue.SimpleQueue()
        self.order = orders.put
        self.entered.set_result(self.grant)
        while answer := orders.get():
            try:
                answer.set_result(extend())
            except BaseException as error:
                answer.set_exception(error)

    async def work_in_task(self, extend: Callable[[], Any]) -> None:
        import asyncio

        loop = asyncio.get_running_loop()
        orders: asyncio.Queue[Future[Any] | None] = asyncio.Queue()
        self.order = lambda order: loop.call_soon_threadsafe(orders.put_nowait, order)
        self.entered.set_result(self.grant)
        answer = None
        try:
            while answer := await orders.get():
                try:
                    result = extend()
                    answer.set_result(await result if hasattr(result, "__await__") else result)
                except asyncio.CancelledError:
                    raise
                except BaseException as error:
                    answer.set_exception(error)
        except asyncio.CancelledError:
            self.abandon()
            if answer and not answer.done():
                answer.set_result(False)
            raise


def in_event_loop() -> bool:
    try:
        return bool(sys.modules["asyncio"].get_running_loop())
    except (KeyError, RuntimeError):
        return False


class Worker:
    """Runs all blocks of one caller in the same thread, because a connection or an owner may belong to a thread."""

    callers = threading.local()

    @classmethod
    def of_this_thread(cls) -> Worker:
        if not hasattr(cls.callers, "worker"):
            cls.callers.worker = cls()
        worker: Worker = cls.callers.worker
        return worker

    def __init__(self) -> None:
        self.blocks: queue.SimpleQueue[Block | None] = queue.SimpleQueue()
        threading.Thread(target=self.run_all, args=(self.blocks,), daemon=True).start()

    def __del__(self) -> None:
        self.blocks.put(None)

    @staticmethod
    def run_all(blocks: queue.SimpleQueue[Block | None]) -> None:
        while block := blocks.get():
            block.run_to_end()
