"""Two tills sell the same item at the same time."""
import os
import random
import unittest
from concurrent.futures import ThreadPoolExecutor

from redis import Redis
from redis.backoff import ConstantBackoff
from redis.exceptions import ConnectionError, RedisError
from redis.retry import Retry

import stock

ROUNDS = 5
START = 100


def check(test, sell):
    item = f"test{random.randrange(10**9)}"
    tills = [Redis.from_url(os.environ["REDIS_URL"], socket_timeout=stock.TTL / 2) for _ in range(2)]
    office = Redis.from_url(os.environ["REDIS_URL"], retry=Retry(ConstantBackoff(0.2), 20), retry_on_error=[ConnectionError])
    office.set(f"stock:{item}", START)
    test.addCleanup(office.delete, f"stock:{item}")

    def try_to_sell(till):
        try:
            return sell(till, item)
        except RedisError as e:
            print(f"not sold: {e}")

    answers = []
    with ThreadPoolExecutor() as pool:
        for _ in range(ROUNDS):
            answers += pool.map(try_to_sell, tills)

    sold, failed = answers.count(True), answers.count(None)
    assert sold, "the stock cannot be checked, because no sale succeeded"
    fell = START - int(office.get(f"stock:{item}"))
    # A sale that ended with an error may have changed the stock.
    assert sold <= fell <= sold + failed, f"{sold} pieces were sold, but the stock fell by {fell}"


class Unfenced(unittest.TestCase):
    def test_two_tills(self):
        check(self, stock.sell)


class Fenced(unittest.TestCase):
    def test_two_tills(self):
        check(self, stock.sell_fenced)


if __name__ == "__main__":
    unittest.main()
