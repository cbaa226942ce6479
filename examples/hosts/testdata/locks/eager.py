"""A correct lock. The first waiter reserves the next turn, and polls slowly. The others poll without a pause."""
import time

from plain import Grant, Lock

TAKE = """local turn = KEYS[1] .. ':turn'
if (redis.call('GET', turn) or ARGV[1]) ~= ARGV[1] then return 'behind' end
if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then redis.call('DEL', turn) return 'taken' end
if tonumber(ARGV[3]) > 0 then redis.call('SET', turn, ARGV[1], 'PX', ARGV[3]) end
return 'next'"""


class Eager(Lock):
    def take(self) -> bool:
        answer = self.script(TAKE, int((self.deadline - time.monotonic()) * 1000))
        if answer == "next":
            time.sleep(self.ttl / 20_000)
        return bool(answer == "taken")

    def acquire(self) -> Grant | None:
        grant: Grant | None = super().acquire()
        while not grant and time.monotonic() < self.deadline:
            grant = super().acquire()
        return grant


Eager.run(wait=True)
