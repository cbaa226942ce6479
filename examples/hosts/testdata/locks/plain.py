"""A correct lock on one Redis. Each other file here changes it to have one bug from a public report.

With the argument "fixed", such a file is the correct twin of its lock.
"""
import pathlib
import secrets
import socket
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from hostkit import Grant, TooLate, serve

FIXED = "fixed" in sys.argv
IF_OWNER = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end "
DELETE = IF_OWNER + "return redis.call('DEL', KEYS[1])"
RENEW = IF_OWNER + "return redis.call('PEXPIRE', KEYS[1], ARGV[2])"
CLOCK = "local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000) "


class ErrorReply(OSError):
    pass


class Node:
    """A connection that never repeats a command, and is opened again after an error."""

    def __init__(self, address, password):
        self.address, self.password, self.stream = tuple(address.rsplit(":", 1)), password, None

    def call(self, *words):
        try:
            if not self.stream:
                self.stream = socket.create_connection(self.address, timeout=30).makefile("rwb")
                if self.password:
                    self.call("AUTH", self.password)
            self.send(*words)
            return self.reply()
        except OSError:
            self.stream = None
            raise

    def send(self, *words):
        parts = [str(word).encode() for word in words]
        self.stream.write(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(p), p) for p in parts))
        self.stream.flush()

    def reply(self):
        line = self.stream.readline().decode()
        match line[:1], line[1:-2]:
            case "+", text:
                return text
            case "-", text:
                raise ErrorReply(text)
            case ":", number:
                return int(number)
            case _, "-1":
                return None
            case "$", size:
                return self.stream.read(int(size) + 2).decode()[:-2]
            case "*", size:
                return [self.reply() for _ in range(int(size))]
        raise ConnectionError("the node closed the connection")


class Lock:
    """One acquire, and the grant that it gives."""

    @classmethod
    def run(cls, **can):
        def connect(init):
            cls.nodes = [Node(address, init.get("password")) for address in init["nodes"]]
            cls.redis = cls.nodes[0]
            cls.prepare()
            return lambda key, ttl_ms=init["ttl_ms"], **asked: cls(key, ttl_ms, **asked).acquire()
        serve(connect, **can)

    @classmethod
    def prepare(cls):
        pass

    def __init__(self, key, ttl_ms, wait_ms=0, mode="write"):
        self.key, self.ttl, self.mode, self.owner = key, int(ttl_ms), mode, secrets.token_hex(16)
        self.deadline = time.monotonic() + wait_ms / 1000

    def acquire(self):
        since = time.monotonic()
        if not self.take():
            return None
        if time.monotonic() - since >= self.ttl / 1000:
            raise TooLate
        return Grant(lambda: bool(self.release()), self.extend_in_time, owner=self.owner, since=since)

    def extend_in_time(self):
        since = time.monotonic()
        return bool(self.extend()) and time.monotonic() - since < self.ttl / 1000

    def script(self, text, *more):
        return self.redis.call("EVAL", text, 1, self.key, self.owner, self.ttl, *more)

    def take(self):
        return self.redis.call("SET", self.key, self.owner, "NX", "PX", self.ttl)

    def extend(self):
        return self.script(RENEW)

    def release(self):
        return self.script(DELETE)
