"""The quorum of five nodes is calculated as 3.5, so three nodes are not enough (redlock-php 6)."""
from plain import FIXED, Lock


class Redlock(Lock):
    def vote(self, step):
        yes = silent = 0
        for self.redis in self.nodes:
            try:
                yes += bool(step(self))
            except OSError:
                silent += 1
        n = len(self.nodes)
        quorum = n // 2 + 1 if FIXED else min(n, n / 2 + 1)
        if yes < quorum <= yes + silent:
            raise ConnectionError("too few nodes answered")
        return yes >= quorum

    def take(self):
        taken = False
        try:
            taken = self.vote(Lock.take)
        finally:
            if not taken:
                self.release()
        return taken

    def extend(self):
        return self.vote(Lock.extend)

    def release(self):
        return self.vote(Lock.release)


Redlock.run()
