"""A re-entry reads the owner and then overwrites the key, in two commands (Redisson 84)."""
from plain import FIXED, Lock

owners = {}  # by key, while this host holds the lock


class Reentrant(Lock):
    def take(self):
        self.nested = self.key in owners
        if not self.nested:
            return super().take()
        self.owner = owners[self.key]
        if FIXED:
            return self.extend()
        return self.redis.call("GET", self.key) == self.owner and self.redis.call("PSETEX", self.key, self.ttl, self.owner)

    def acquire(self):
        grant = super().acquire()
        if grant:
            owners[self.key] = self.owner
        return grant

    def release(self):
        if self.nested:
            return True
        del owners[self.key]
        return super().release()


Reentrant.run(reentry=True)
