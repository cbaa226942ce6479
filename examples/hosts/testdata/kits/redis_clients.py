"""Compares the kit's clients with those of plain redis-py. The arguments are a Redis, its Sentinel and their password."""
from __future__ import annotations

import sys
import unittest
from typing import Any

sys.path.append("/usr/lib/python3/dist-packages")  # Debian's redis-py
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from hostkit_block import redis_clients, redis_url

server, watcher, password = sys.argv[1:]
ONE: dict[str, Any] = {"nodes": [server], "password": password}
SENTINEL = {**ONE, "sentinel": {"master": "main", "sentinels": [watcher], "addresses": {server: server}}}
SETUPS = {"one": ONE, "sentinel": SENTINEL, "five": {**ONE, "nodes": 5 * [server]}}


def settings(client: Any) -> dict[str, Any]:
    connection = client.connection_pool.make_connection()
    names = "db", "password", "socket_timeout", "socket_connect_timeout", "client_name"
    return {"retries": connection.retry._retries, **{name: getattr(connection, name) for name in names}}


def sentinel_settings(client: Any) -> dict[str, Any]:
    return settings(client.connection_pool.sentinel_manager.sentinels[0])


class Clients(unittest.TestCase):
    choices: list[dict[str, Any]] = [
        {}, {"socket_timeout": 300}, {"db": 1}, {"client_name": "shop"},
        {"retry": Retry(NoBackoff(), 3)}, {"retry_on_error": [redis.ConnectionError]},
    ]

    def test_each_setup_has_the_client_of_from_url(self) -> None:
        for options in self.choices:
            for name, init in SETUPS.items():
                with self.subTest(setup=name, options=options):
                    for client in redis_clients(init, **options):
                        self.assertEqual(settings(client), settings(redis.Redis.from_url(redis_url(ONE), **options)))
                        self.assertTrue(client.ping())

    def test_sentinels_get_the_options_that_redis_py_gives_them(self) -> None:
        own = [{"sentinel_kwargs": {"socket_connect_timeout": 200}, "socket_timeout": 300}, {"sentinel_kwargs": {}, "socket_timeout": 300}]
        for options in self.choices + own:
            with self.subTest(options=options):
                plain = redis.Sentinel([("127.0.0.1", 0)], **options).master_for("main")  # it never connects
                self.assertEqual(sentinel_settings(redis_clients(SENTINEL, **options)[0]), {**sentinel_settings(plain), "password": password})

    def test_one_call_suits_each_setup(self) -> None:
        for name, init in SETUPS.items():
            with self.subTest(setup=name):
                clients = redis_clients(init, ssl=False, password="production", min_other_sentinels=0, sentinel_kwargs={"password": "production"})
                self.assertEqual([client.ping() for client in clients], [True] * (5 if name == "five" else 1))


unittest.main(argv=sys.argv[:1])
