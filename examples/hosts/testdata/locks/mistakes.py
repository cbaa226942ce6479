"""Locks with one common mistake each. The argument names a class. Those that begin with Good are correct."""
import contextlib
import secrets
import sys
import threading
import time

from plain import Grant, Lock, Node


class ExpiryApart(Lock):
    def take(self):
        return self.redis.call("SETNX", self.key, self.owner) and self.redis.call("PEXPIRE", self.key, self.ttl)


class SecondsAsMilliseconds(Lock):
    def take(self) -> object:
        return self.redis.call("SET", self.key, self.owner, "NX", "PX", self.ttl // 1000)


class UnloadedScript(Lock):
    def release(self) -> bool:
        with contextlib.suppress(OSError):
            self.redis.call("EVALSHA", "0" * 40, 1, self.key, self.owner)
        return True


class LookThenSet(Lock):
    def take(self):
        return self.redis.call("EXISTS", self.key) == 0 and self.redis.call("PSETEX", self.key, self.ttl, self.owner)


class LookThenDelete(Lock):
    def release(self):
        return self.redis.call("GET", self.key) == self.owner and self.redis.call("DEL", self.key)


class DeleteByClock(Lock):
    def extend(self):
        raise NotImplementedError

    def release(self):
        return time.monotonic() - self.deadline < self.ttl / 1000 and self.redis.call("DEL", self.key)


class ExtendAnyOwner(Lock):
    def extend(self):
        return self.redis.call("SET", self.key, self.owner, "XX", "PX", self.ttl)


class ExtendTakesAnew(Lock):
    def extend(self):
        return super().extend() or self.take()


class ExtendHidesError(Lock):
    def extend(self):
        with contextlib.suppress(OSError):
            return super().extend()
        return True


class OwnerOfProcess(Lock):
    shared = secrets.token_hex(16)

    def take(self):
        self.owner = self.shared
        return super().take()


class Retry(Lock):
    """Takes its own key for that of another host."""

    def take(self):
        with contextlib.suppress(OSError):
            return Lock.take(self)
        return self.recover()

    def recover(self):
        return Lock.take(self)


class GoodRetry(Retry):
    def recover(self):
        return Lock.take(self) or self.redis.call("GET", self.key) == self.owner


class RetryAssumesSuccess(Retry):
    def recover(self):
        Lock.take(self)
        return True


class DeleteAfterError(Retry):
    def recover(self):
        self.redis.call("DEL", self.key)
        raise ConnectionError("no answer")


class ReleaseThenRetry(GoodRetry):
    def recover(self):
        with contextlib.suppress(OSError):
            self.release()
        return super().recover()


class TypoInAcquire(Lock):
    def take(self):
        return self.redis.cal("SET")


class TypoInExtend(Lock):
    def extend(self):
        return self.redis.cal("PEXPIRE")


class GoodAbsoluteExpiry(Lock):
    def take(self):
        return self.redis.call("SET", self.key, self.owner, "NX", "PXAT", int(time.time() * 1000) + self.ttl)


class GoodTransaction(Lock):
    def release(self):
        self.redis.call("WATCH", self.key)
        if self.redis.call("GET", self.key) != self.owner:
            return not self.redis.call("UNWATCH")
        self.redis.call("MULTI")
        self.redis.call("DEL", self.key)
        return self.redis.call("EXEC")


class GoodBackgroundRelease(Lock):
    def release(self):
        self.redis = Node(":".join(self.redis.address), self.redis.password)
        threading.Thread(target=super().release).start()
        return True


class GoodWatchdog(Lock):
    def acquire(self):
        self.renewed, self.done = time.monotonic(), threading.Event()
        if not super().acquire():
            return None
        threading.Thread(target=self.watch, daemon=True).start()
        return Grant(lambda: self.done.set() or bool(self.release()), lost=self.lost, owner=self.owner)

    def watch(self):
        twin = Lock(self.key, self.ttl)
        twin.owner, twin.redis = self.owner, Node(":".join(self.redis.address), self.redis.password)
        while not self.done.wait(self.ttl / 3000):
            self.renew(twin, time.monotonic())

    def renew(self, twin, now):
        with contextlib.suppress(OSError):
            self.renewed = now if twin.extend() else 0

    def lost(self):
        return time.monotonic() - self.renewed > self.ttl / 1000


class WatchdogDies(GoodWatchdog):
    def renew(self, twin, now):
        self.renewed = twin.extend()

    def lost(self):
        return not self.renewed


globals()[sys.argv[1]].run()
