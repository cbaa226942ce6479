"""A lock on one Redis. Its argument names the bug of a built-in lock that it has, too."""
import secrets
import sys
import time

from hostkit_block import serve_block
from hostkit_redis import Redis

TAKE = 'return redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) and 1 or 0'
FREE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0'
BUG = sys.argv[1]


class Busy(Exception):
    pass


def open(init):
    server, ttl = Redis(init["nodes"][0], init.get("password"), 5), init["ttl_ms"]

    def take(key, owner):
        if BUG != "set-then-expire":
            return server.eval(TAKE, key, owner, ttl)
        won = server.eval('return redis.call("SETNX", KEYS[1], ARGV[1])', key, owner)
        return won and server.eval('return redis.call("PEXPIRE", KEYS[1], ARGV[1])', key, ttl)

    def run(key, work):
        owner, end = secrets.token_hex(16), time.monotonic() + ttl / 1000
        if not take(key, owner) or time.monotonic() >= end:
            raise Busy
        try:
            work()
        finally:
            server.eval('return redis.call("DEL", KEYS[1])' if BUG == "bare-del" else FREE, key, owner)

    return run


serve_block(open, Busy)
