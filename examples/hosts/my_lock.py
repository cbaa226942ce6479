"""A lock on one Redis, with a lease and a fencing token. To test your own, replace the class Lock."""
import secrets, socket, time
from hostkit import Grant, TooLate, serve

ACQUIRE = """if not redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2]) then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")"""  # the token must be created together with the lock
EXTEND = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("PEXPIRE", KEYS[1], ARGV[2]) or 0'
RELEASE = 'return redis.call("GET", KEYS[1]) == ARGV[1] and redis.call("DEL", KEYS[1]) or 0'

class Lock:
    def __init__(self, init, redis=None):
        self.ttl = int(init["ttl_ms"])
        timeout = max(1, self.ttl / 1000)  # a client that gives up within the lease must also release the lock
        self.redis = redis or Redis(init["nodes"][0], init.get("password"), timeout)

    def acquire(self, name):
        owner, end = secrets.token_hex(16), time.monotonic() + self.ttl / 1000
        ask = lambda script: self.redis.eval(script, name, owner, self.ttl)
        token = ask(ACQUIRE)
        if token == 0: return None
        if time.monotonic() >= end: raise TooLate
        def extend() -> bool:
            end = time.monotonic() + self.ttl / 1000
            return ask(EXTEND) == 1 and time.monotonic() < end  # the reply may come after the new lease
        return Grant(lambda: ask(RELEASE) == 1, extend, owner=owner, token=token)

class Redis:
    """A small client without dependencies. Use a real one for your lock."""
    def __init__(self, address, password, timeout: float = 1):
        self.address, self.password, self.timeout, self.connection = address, password, timeout, None

    def master(self): return self.address

    def eval(self, script, key, *words):
        try:
            self.connection = self.connection or self.connect(self.master())
            return int(self.ask("EVAL", script, 1, key, *words)[1:])
        except (OSError, ValueError):
            self.connection = None  # otherwise a late reply would be read as the next one
            raise

    def connect(self, address):
        host, port = address.rsplit(":", 1)
        self.connection = socket.create_connection((host, port), timeout=self.timeout)
        if self.password: self.ask("AUTH", self.password)
        return self.connection

    def ask(self, *words):
        words = [str(word).encode() for word in words]
        self.connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
        answer = self.connection.makefile("rb").readline().decode()
        if answer[:1] not in (":", "+"): raise ConnectionError(answer or "the node closed the connection")
        return answer

if __name__ == "__main__": serve(lambda init: Lock(init).acquire)
