"""Both the late holder and the sweeper of stale holders return the permit (redis-semaphore 10).

It has two permits. With the argument "one" it has one, and announces nothing.
"""
import sys

from plain import CLOCK, FIXED, Lock

PERMITS = 1 if "one" in sys.argv else 2

# The key maps each holder to the end of its lease. A second key counts the permits in use.
HOLD = "redis.call('HSET', KEYS[1], ARGV[1], now + ARGV[2]) return 1"
TAKE = CLOCK + f"""if tonumber(redis.call('GET', KEYS[1] .. ':used') or 0) >= {PERMITS} then return 0 end
redis.call('INCR', KEYS[1] .. ':used') """ + HOLD
RENEW = CLOCK + "if tonumber(redis.call('HGET', KEYS[1], ARGV[1]) or 0) < now then return 0 end " + HOLD
FIND_STALE = CLOCK + """for _, holder in ipairs(redis.call('HKEYS', KEYS[1])) do
  if tonumber(redis.call('HGET', KEYS[1], holder)) < now then return holder end
end"""
GIVE_BACK = "redis.call('HDEL', KEYS[1], ARGV[1]) redis.call('DECR', KEYS[1] .. ':used') return 1"
GIVE_BACK_ONCE = "if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 0 then return 0 end " + GIVE_BACK


class Semaphore(Lock):
    def take(self):
        if stale := self.script(FIND_STALE):
            self.redis.call("EVAL", GIVE_BACK_ONCE if FIXED else GIVE_BACK, 1, self.key, stale)
        return self.script(TAKE)

    def extend(self):
        return self.script(RENEW)

    def release(self):
        return self.script(GIVE_BACK_ONCE)


Semaphore.run(**({"permits": PERMITS} if PERMITS > 1 else {}))
