"""Jobs with a planted mistake, each with a correct twin. Usage: jobs.py JOB mistake|correct"""
import os
import sys
import urllib.request
import uuid
from contextlib import closing

import psycopg2
import redis

store = redis.Redis.from_url(os.environ["REDIS_URL"])


def connect(autocommit):
    db = psycopg2.connect(os.environ["DATABASE_URL"])
    db.autocommit = autocommit
    return closing(db)


def retried(work, errors):
    for _ in range(2):
        try:
            return work()
        except errors as error:
            print("trying again:", error, file=sys.stderr)
    return work()


def claims(sql, job):
    sql.execute("insert into applied values (%s) on conflict do nothing", [job])
    return sql.rowcount == 1


def interest(correct):
    """The mistake repeats an UPDATE whose outcome it does not know."""
    def pay():
        with connect(not correct) as db, db.cursor() as sql:
            if not correct or claims(sql, "interest-may"):
                sql.execute("update accounts set balance = balance + 5 where id = 1")
            db.commit()
    retried(pay, (psycopg2.OperationalError, psycopg2.InterfaceError))


def invoice(correct):
    """The mistake makes a new idempotency key for each attempt."""
    def charge():
        key = "invoice-7" if correct else str(uuid.uuid4())
        urllib.request.urlopen(urllib.request.Request(os.environ["VENDOR"] + "/charges", b'{"invoice": 7}', {"Idempotency-Key": key})).close()
    with connect(False) as db, db.cursor() as sql:
        if claims(sql, "invoice-7"):
            retried(charge, OSError)
        db.commit()


def transfer(correct):
    """The mistake commits the two sides of a transfer one by one."""
    with connect(not correct) as db, db.cursor() as sql:
        if claims(sql, "transfer-3"):
            sql.execute("update accounts set balance = balance - 30 where id = 1")
            sql.execute("update accounts set balance = balance + 30 where id = 2")
        db.commit()


def points(correct):
    """The mistake repeats a whole MULTI."""
    def award():
        with store.pipeline() as p:
            if correct:
                p.watch("awarded")
                if p.sismember("awarded", "order-9"):
                    return
                p.multi()
            p.sadd("awarded", "order-9").hincrby("points", "ann", 20).execute()
    retried(award, (redis.ConnectionError, redis.WatchError))


with store.lock("lock:job", timeout=30):
    globals()[sys.argv[1]](sys.argv[2] == "correct")
print("done")
