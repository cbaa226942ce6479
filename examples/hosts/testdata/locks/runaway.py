"""After an error, the acquire sends its command in a loop, and reads no reply.

An interrupted RedissonMultiLock does this.
"""
from plain import FIXED, Lock


class Runaway(Lock):
    def take(self) -> object:
        try:
            return super().take()
        except OSError:
            if FIXED:
                raise
        self.redis.call("PING")
        while True:
            self.redis.send("SET", self.key, self.owner, "NX", "PX", self.ttl)


Runaway.run()
