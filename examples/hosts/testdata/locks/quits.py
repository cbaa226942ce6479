"""A correct lock whose client sends QUIT twice. Redis closes the connection after the first."""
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
