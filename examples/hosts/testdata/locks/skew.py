"""A semaphore that takes its deadlines from the wall clocks of its hosts. The fixed one asks the server."""
import time

from plain import CLOCK, FIXED, Lock

SWEEP = "redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now) "
HOLD = "redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1]) return 1"
TAKE = SWEEP + "if redis.call('ZCARD', KEYS[1]) >= 2 then return 0 end " + HOLD
RENEW = SWEEP + "if not redis.call('ZSCORE', KEYS[1], ARGV[1]) then return 0 end " + HOLD


def clock() -> str:
    return str(CLOCK) if FIXED else f"local now = {round(time.time() * 1000)} "


class Semaphore(Lock):
    def take(self) -> object:
        return self.script(clock() + TAKE)

    def extend(self) -> object:
        return self.script(clock() + RENEW)

    def release(self) -> object:
        return self.script("return redis.call('ZREM', KEYS[1], ARGV[1])")


Semaphore.run(permits=2)
