"""After an error, the acquire sends its command in a loop, and reads no reply.

An interrupted RedissonMultiLock does this. With the argument "queues", a full socket does not stop the loop.
"""
import itertools
import sys

from plain import FIXED, Lock


class Runaway(Lock):
    def take(self) -> object:
        try:
            return super().take()
        except OSError:
            if FIXED:
                raise
        self.redis.call("PING")
        for sent in itertools.count():
            if sent < 100 or "queues" not in sys.argv:
                self.redis.send("SET", self.key, self.owner, "NX", "PX", self.ttl)


Runaway.run()
