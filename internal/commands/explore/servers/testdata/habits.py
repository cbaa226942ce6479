"""The correct lock of my_lock.py, with a habit that matters on the virtual clock. The argument names it."""
import os, socket, struct, sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../../../examples/hosts"))
from hostkit import serve
from my_lock import Lock, Redis


def set_kernel_timer():
    with socket.socket() as spare:
        spare.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 1, 0))


class TimerAfterError(Redis):
    def eval(self, *words):
        try:
            return super().eval(*words)
        except OSError:
            set_kernel_timer()
            raise


class TimerAtStart(Redis):
    def __init__(self, *settings):
        super().__init__(*settings)
        set_kernel_timer()


class Nagle(Redis):
    """TCP holds the second half of each command back until the first is acknowledged."""
    def ask(self, *words):
        self.connection.sendall(b"*%d\r\n" % len(words))
        self.connection.sendall("".join(f"${len(str(w))}\r\n{w}\r\n" for w in words).encode())
        return self.connection.makefile("rb").readline().decode()


client = globals()[sys.argv[1]]
serve(lambda init: Lock(init, client(init["nodes"][0], init["password"])).acquire)
