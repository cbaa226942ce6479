"""A block that does what the name of the lock says."""
import asyncio
from typing import Any

from hostkit_block import serve_block


class Busy(BaseException):
    """Some locks derive their errors from the root."""


async def run(name: str, work: Any) -> None:
    print("a lock may print")
    if name == "raises-busy":
        raise Busy
    if name == "fails":
        raise OSError
    if name == "signals":
        await work(lost=lambda: True)
    elif name == "interrupts":
        task = asyncio.create_task(work())
        await asyncio.sleep(0)
        task.cancel()
        await task
    elif name != "skips":
        await work()
    if name == "raises-lost":
        raise Busy


serve_block(lambda init: run, Busy)
