"""A correct lock whose client sends a command behind QUIT, as old versions of Redisson do."""
import contextlib

from plain import Lock


class Quits(Lock):
    def release(self) -> object:
        released = super().release()
        with contextlib.suppress(OSError):
            self.redis.stream.write(b"*1\r\n$4\r\nQUIT\r\n" * 2)
            self.redis.stream.flush()
            self.redis.reply()
            self.redis.reply()
        self.redis.stream = None
        return released


Quits.run()
