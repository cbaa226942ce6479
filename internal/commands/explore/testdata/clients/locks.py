"""A lock with a blind release for each client. The argument names the client, and a comment marks its wrong line."""
import contextlib
import os
import sys
from typing import Any, AsyncIterator, Iterator

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
from hostkit_block import Run, postgres_url, redis_url, serve_block

Init = dict[str, Any]
TABLE = "CREATE TABLE IF NOT EXISTS jobs (id int PRIMARY KEY, until timestamptz)"
TAKE = """INSERT INTO jobs VALUES (1, clock_timestamp() + interval '1 s')
ON CONFLICT (id) DO UPDATE SET until = excluded.until WHERE jobs.until <= clock_timestamp() RETURNING id"""
FREE = "DELETE FROM jobs WHERE id = 1"


class Busy(Exception):
    pass


def open_redis(init: Init) -> Run:
    import redis
    client = redis.Redis.from_url(redis_url(init))

    @contextlib.contextmanager
    def exclusive() -> Iterator[None]:
        if not client.set("report", os.urandom(8).hex(), nx=True, ex=1):
            raise Busy
        client.incr("reports")
        print("got the lock")
        yield
        client.delete("report")  # wrong: redis

    return lambda name, work: exclusive()(work)()


def open_redis_asyncio(init: Init) -> Run:
    import redis.asyncio
    client = redis.asyncio.Redis.from_url(redis_url(init), socket_timeout=30)  # it then sends in a task of its own

    @contextlib.asynccontextmanager
    async def exclusive(name: str) -> AsyncIterator[bool]:
        got = await client.set(name, os.urandom(8).hex(), nx=True, ex=1)
        yield got
        if got:
            await client.delete(name)  # wrong: redis_asyncio

    async def run(name: str, work: Any) -> None:
        async with exclusive(name) as got:
            if got:
                await work()

    return run


def open_psycopg2(init: Init) -> Run:
    import psycopg2
    return on_cursor(psycopg2.connect(postgres_url(init)))


def open_psycopg(init: Init) -> Run:
    import psycopg
    return on_cursor(psycopg.connect(postgres_url(init)))


def on_cursor(connection: Any) -> Run:
    connection.autocommit = True
    cursor = connection.cursor()
    cursor.execute(TABLE)

    def run(name: str, work: Any) -> None:
        cursor.execute(TAKE)
        if cursor.rowcount:
            work()
            cursor.execute(FREE)  # wrong: psycopg2 psycopg

    return run


async def open_asyncpg(init: Init) -> Run:
    import asyncpg
    pool = await asyncpg.create_pool(postgres_url(init), min_size=1)
    await pool.execute(TABLE)

    async def run(name: str, work: Any) -> None:
        if await pool.fetchval(TAKE):
            await work()
            await pool.execute(FREE)  # wrong: asyncpg

    return run


def open_sqlalchemy(init: Init) -> Run:
    from sqlalchemy import create_engine, text
    engine = create_engine(postgres_url(init).replace("://", "+psycopg2://"))
    with engine.begin() as transaction:
        transaction.execute(text(TABLE))

    def run(name: str, work: Any) -> None:
        with engine.begin() as transaction:
            if not transaction.execute(text(TAKE)).rowcount:
                return
        work()
        with engine.begin() as transaction:
            transaction.execute(text(FREE))  # wrong: sqlalchemy

    return run


async def open_sqlalchemy_asyncio(init: Init) -> Run:
    from sqlalchemy import text
    from sqlalchemy.ext.asyncio import create_async_engine
    engine = create_async_engine(postgres_url(init).replace("://", "+psycopg://"), isolation_level="AUTOCOMMIT")
    connection = await engine.connect()
    await connection.execute(text(TABLE))

    async def run(name: str, work: Any) -> None:
        if await connection.scalar(text(TAKE)):
            await work()
            await connection.execute(text(FREE))  # wrong: sqlalchemy_asyncio

    return run


serve_block(globals()["open_" + sys.argv[1]], Busy)
