"""An election whose stop removes any lease. With a timeout, its client sends each command from a task of its own."""
import os
import sys

sys.path.append(os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
from hostkit_election import Candidate, Election, serve
from redis.asyncio import Redis

TAKE_OR_RENEW = """if (redis.call("GET", KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
return redis.call("SET", KEYS[1], ARGV[1], "PX", ARGV[2])"""


async def make(c: Candidate) -> Election:
    client = Redis.from_url(c.redis_url, socket_timeout=5)

    async def tick() -> bool:
        return bool(await client.eval(TAKE_OR_RENEW, 1, c.name, c.id, c.ttl_ms))

    async def release() -> None:
        await client.delete(c.name)  # wrong: redis_election

    return Election(tick=tick, release=release)


serve(make)
