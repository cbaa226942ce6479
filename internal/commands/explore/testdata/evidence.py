"""Locks for evidence_test.go. The argument names a class."""
import contextlib
import os
import pathlib
import socket
import sys
import threading
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[4] / "examples/hosts/testdata/locks"))
from plain import CLOCK, Grant, Lock, Node


class CounterForAYear(Lock):
    first = "0"

    def take(self):
        self.token = self.script(
            CLOCK + "if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end "
            "redis.call('SET', KEYS[1] .. ':last', ARGV[1], 'EX', 60) "
            f"redis.call('SET', KEYS[1] .. ':token', {self.first}, 'NX', 'EX', 365 * 86400) return redis.call('INCR', KEYS[1] .. ':token')")
        return self.token

    def acquire(self):
        grant = super().acquire()
        if grant:
            grant.token = self.token
        return grant


class CounterFromTheClock(CounterForAYear):
    """Correct, but only if the clock moves on while the counter expires."""

    first = "time[1]"


class Heartbeat(Lock):
    """Correct. Its client must stay registered, which coarse timers would prevent."""

    beats = set()

    def take(self):
        mark = f"{self.key}:client:{os.getpid()}"
        if mark not in self.beats:
            self.beats.add(mark)
            self.redis.call("SET", mark, 1, "EX", 30)
            threading.Thread(target=self.beat, args=(mark,), daemon=True).start()
        return self.redis.call("EXISTS", mark) and super().take()

    def beat(self, mark):
        node = Node(":".join(self.redis.address), self.redis.password)
        while True:
            time.sleep(10)
            with contextlib.suppress(OSError):
                node.call("EXPIRE", mark, 30)


class ProcessAsOwner(Lock):
    def take(self):
        self.owner = f"{socket.gethostname()}:{os.getpid()}"
        return super().take()


class LoggingRenewer(Lock):
    def acquire(self):
        if not self.take():
            return None
        timer = threading.Timer(self.ttl / 3000, lambda: print("renewal failed: no lease given", file=sys.stderr, flush=True))
        timer.start()
        return Grant(lambda: timer.cancel() or bool(self.release()), lost=lambda: False)


globals()[sys.argv[1]].run()
