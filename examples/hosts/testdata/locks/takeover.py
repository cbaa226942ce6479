"""The lease is in the value. The loser of a takeover overwrites it, and later takes it for its own (jedis-lock 8)."""
import secrets
import time

from plain import FIXED, IF_OWNER, Lock

CLIENT = secrets.token_hex(16)
REPLACE = IF_OWNER + "redis.call('SET', KEYS[1], ARGV[2]) return 1"


def expired(value):
    return float(value.partition(":")[2]) < time.time()


class Takeover(Lock):
    def value(self):
        return f"{CLIENT}:{time.time() + self.ttl / 1000:.6f}"

    def replace(self, old, new):
        return self.redis.call("EVAL", REPLACE, 1, self.key, old, new)

    def take(self):
        self.owner = self.value()
        if self.redis.call("SETNX", self.key, self.owner):
            return True
        found = self.redis.call("GET", self.key)
        if found is None:
            return False
        if FIXED:
            return expired(found) and self.replace(found, self.owner)
        return (expired(found) or found.startswith(CLIENT)) and self.redis.call("GETSET", self.key, self.owner) == found

    def extend(self):
        renewed = self.value()
        if expired(self.owner) or not self.replace(self.owner, renewed):
            return False
        self.owner = renewed
        return True


Takeover.run()
