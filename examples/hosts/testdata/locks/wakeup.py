"""The release deletes its own wake-up signal, so a waiter sleeps while the lock is free (python-redis-lock 71)."""
import time

from plain import FIXED, IF_OWNER, Lock

RELEASE = IF_OWNER + """local signal = KEYS[1] .. ':signal'
redis.call('DEL', KEYS[1], signal)
redis.call('RPUSH', signal, 1)
return 1"""


class Waiting(Lock):
    def acquire(self):
        while not (grant := super().acquire()):
            left = self.deadline - time.monotonic()
            if left < 0.01:
                return None
            self.redis.call("BLPOP", self.key + ":signal", f"{min(left, self.ttl / 1000):.3f}")  # a dead holder sends no signal
        return grant

    def release(self):
        released = self.script(RELEASE)
        if released and not FIXED:
            self.redis.call("DEL", self.key + ":signal")
        return released


Waiting.run(wait=True)
