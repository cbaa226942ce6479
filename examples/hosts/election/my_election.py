"""A correct leader election on Redis. To test yours, change make() at the end."""
import logging
import threading
import time

from hostkit_election import Candidate, Election, serve
from hostkit_redis import Redis

# Takes a free lease, or renews our own. Returns the epoch of the term, or 0 if another candidate leads.
CLAIM = """
local leader = redis.call('GET', KEYS[1])
if leader and leader ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return redis.call('INCRBY', KEYS[1] .. ':epoch', leader and 0 or 1)
"""
RESIGN = """
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])
"""


class Elector:
    """Send epoch with each effect, so that its store can refuse an earlier leader."""

    def __init__(self, redis: Redis, key: str, identity: str, ttl: float) -> None:
        self.redis = redis
        self.key = key
        self.identity = identity
        self.ttl = ttl
        self.epoch = 0
        self.leads_until = 0.0
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.campaign, daemon=True)

    def start(self) -> None:
        self.thread.start()

    def is_leader(self) -> bool:
        """The term ends by our own clock, even while a renewal hangs."""
        return time.monotonic() < self.leads_until

    def stop(self) -> None:
        self.stopping.set()
        self.thread.join()  # a claim under way could win after the resignation
        self.leads_until = 0.0
        try:
            self.redis.eval(RESIGN, self.key, self.identity)
        except OSError as error:
            logging.warning("cannot resign, so the lease must expire: %s", error)

    def campaign(self) -> None:
        while not self.stopping.is_set():
            try:
                self.claim()
            except OSError as error:
                logging.warning("cannot claim the lease: %s", error)
            self.stopping.wait(self.ttl / 3)

    def claim(self) -> None:
        sent = time.monotonic()  # the reply may come late
        self.epoch = self.redis.eval(CLAIM, self.key, self.identity, round(self.ttl * 1000))
        self.leads_until = sent + self.ttl if self.epoch else 0.0


def make(candidate: Candidate) -> Election:
    redis = Redis(candidate.nodes[0], candidate.password)
    elector = Elector(redis, candidate.name, candidate.id, candidate.ttl)
    return Election(start=elector.start, stop=elector.stop, leads=elector.is_leader)


if __name__ == "__main__":
    serve(make)
