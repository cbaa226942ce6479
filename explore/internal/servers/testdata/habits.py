"""The correct lock of my_lock.py, with a habit that matters on the virtual clock. The argument names it."""
import os, signal, sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../../examples/hosts"))
from hostkit import serve
from my_lock import Lock, Redis


class AlarmAfterError(Redis):
    def eval(self, *words):
        try:
            return super().eval(*words)
        except OSError:
            signal.alarm(3600)
            raise


class AlarmAtStart(Redis):
    def __init__(self, *settings):
        super().__init__(*settings)
        signal.alarm(3600)


class Nagle(Redis):
    """TCP holds the second half of each command back until the first is acknowledged."""
    def ask(self, *words):
        self.connection.sendall(b"*%d\r\n" % len(words))
        self.connection.sendall("".join(f"${len(str(w))}\r\n{w}\r\n" for w in words).encode())
        return self.connection.makefile("rb").readline().decode()


client = globals()[sys.argv[1]]
serve(lambda init: Lock(init, client(init["nodes"][0], init["password"])).acquire)
