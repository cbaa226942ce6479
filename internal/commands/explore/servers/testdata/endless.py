"""A lock whose key never expires. One process carries all its clients."""
import os, sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts/testdata/locks"))
from plain import Lock, Node, serve


def connect(init):
    class Endless(Lock):
        redis = Node(init["nodes"][0], init.get("password"))

        def take(self):
            return self.redis.call("SET", self.key, self.owner, "NX")

    return lambda name: Endless(name, init["ttl_ms"]).acquire()


serve(connect, clients=True)
