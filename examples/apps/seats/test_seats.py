"""Two customers want the same seats at the same time."""
import os
import random
import unittest
from concurrent.futures import ThreadPoolExecutor

import psycopg2
from redis import Redis
from redis.exceptions import RedisError

import seats

CUSTOMERS = ["ann", "bob"]


def connect(schema):
    # The address of the database is in PGHOST, PGPORT, PGUSER, PGPASSWORD and PGDATABASE.
    return psycopg2.connect("", options=f"-c search_path={schema}")


def check(test, book):
    start = random.randrange(10**9)  # each test has its own seats and tables
    schema, numbers = f"test{start}", range(start, start + 10)
    db = connect(schema)
    db.autocommit = True
    sql = db.cursor()
    sql.execute(f"create schema {schema}; create table seat (id int primary key, customer text)")
    test.addCleanup(sql.execute, f"drop schema {schema} cascade")
    sql.execute("insert into seat select generate_series(%s, %s)", [numbers[0], numbers[-1]])

    dbs = [connect(schema) for _ in CUSTOMERS]
    redises = [Redis(os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"]), socket_timeout=seats.TTL / 2) for _ in CUSTOMERS]

    def try_to_book(db, redis, seat, customer):
        try:
            return book(db, redis, seat, customer)
        except (RedisError, psycopg2.Error) as e:
            print(f"{customer} cannot book seat {seat}: {e}")

    booked = []
    with ThreadPoolExecutor() as pool:
        for seat in numbers:
            answers = pool.map(try_to_book, dbs, redises, [seat] * 2, CUSTOMERS)
            booked += [(seat, customer) for customer, ok in zip(CUSTOMERS, answers) if ok]

    assert booked, "the bookings cannot be checked, because none succeeded"
    sql.execute("select id, customer from seat")
    owners = dict(sql.fetchall())
    for seat, customer in booked:
        assert owners[seat] == customer, f"seat {seat} was booked for {customer}, but {owners[seat]} has it"


class Unfenced(unittest.TestCase):
    def test_two_customers(self):
        check(self, seats.book)


class Fenced(unittest.TestCase):
    def test_two_customers(self):
        check(self, seats.book_fenced)


if __name__ == "__main__":
    unittest.main()
