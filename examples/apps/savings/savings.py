"""A job without a test: it adds interest to an account. Usage: savings.py setup|Unfenced|Fenced"""
import os
import sys

import psycopg2
from redis import Redis


def main(variant: str) -> None:
    db = psycopg2.connect(os.environ["DATABASE_URL"])
    db.autocommit = True
    sql = db.cursor()
    if variant == "setup":
        sql.execute("create table savings (id int primary key, balance int); insert into savings values (42, 1000)")
        return
    with Redis.from_url(os.environ["REDIS_URL"]).lock("lock:savings", timeout=30):
        if variant == "Fenced":
            sql.execute("update savings set balance = balance + 5")
            return
        sql.execute("select id, balance from savings")
        for account, balance in sql.fetchall():
            sql.execute("update savings set balance = %s where id = %s", [balance + 5, account])


if __name__ == "__main__":
    main(sys.argv[1])
