"""A small client for Redis, so that the examples need no package. Use a real one for your lock."""
from __future__ import annotations

import socket


class Redis:
    """One connection. It never repeats a command, and connects again after an error."""

    def __init__(self, address: str, password: str | None, timeout: float = 1) -> None:
        self.address = address
        self.password = password
        self.timeout = timeout
        self.connection: socket.socket | None = None

    def eval(self, script: str, key: str, *arguments: object) -> int:
        """Runs a script that returns a number."""
        try:
            if self.connection is None:
                self.connect(self.master())
            return int(self.ask("EVAL", script, 1, key, *arguments)[1:])
        except (OSError, ValueError):
            self.connection = None  # otherwise a late reply would be read as the next one
            raise

    def master(self) -> str:
        return self.address

    def connect(self, address: str) -> socket.socket:
        host, port = address.rsplit(":", 1)
        self.connection = socket.create_connection((host, int(port)), timeout=self.timeout)
        if self.password:
            self.ask("AUTH", self.password)
        return self.connection

    def ask(self, *words: object) -> str:
        """Sends a command whose reply is one line."""
        if self.connection is None:
            raise ConnectionError("not connected")
        self.connection.sendall(encode(words))
        reply = self.connection.makefile("rb").readline().decode()
        if not reply.startswith((":", "+")):
            raise ConnectionError(reply or "the node closed the connection")
        return reply


def encode(words: tuple[object, ...]) -> bytes:
    parts = [str(word).encode() for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)
