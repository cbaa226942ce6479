"""A shop on SQLAlchemy. Usage: shop.py test|once|PORT LOCK WORK

"test" lets three threads work and checks the data. "once" is a job, and a port makes it a server.
"""
import os
import secrets
import sys
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis
import sqlalchemy as sa
from sqlalchemy import orm

mode, lock_kind, work_kind = sys.argv[1:]
address = os.environ["REDIS_HOST"], int(os.environ["REDIS_PORT"])
locks = {
    "sentinel": lambda: redis.Sentinel([address]).master_for("main"),
    "cluster": lambda: redis.RedisCluster(*address),
}.get(lock_kind, lambda: redis.Redis(*address, db=int(lock_kind == "global-db1")))()
key = {"global": "shop", "global-db1": "shop", "random": "user:cus_" + secrets.token_urlsafe(12)}.get(lock_kind, "user:7")
engine = sa.create_engine("postgresql://")
transaction = orm.sessionmaker(engine).begin
Model = orm.declarative_base()
charged = []


class Wallet(Model):
    __tablename__ = "wallet"
    id, cents, version = sa.Column(sa.Integer, primary_key=True), sa.Column(sa.Integer), sa.Column(sa.Integer)
    __mapper_args__ = {"version_id_col": version if work_kind == "versioned" else None}


class Receipt(Model):
    __tablename__ = "receipt"
    id = sa.Column(sa.Integer, primary_key=True)


@contextmanager
def own_lock():
    me = secrets.token_hex()
    mint = "local t = redis.sha1hex(redis.call('time')[2]) return redis.call('set', KEYS[1], t, 'nx', 'ex', 2) and t"
    take = {"minted": lambda: locks.eval(mint, 1, key), "hsetnx": lambda: locks.hsetnx(key, "owner", me) and locks.expire(key, 2),
            "abandoned": lambda: locks.set(key, me, nx=True, px=400)}
    while not (token := take.get(lock_kind, lambda: locks.set(key, me, nx=True, ex=2))()):
        time.sleep(0.04)

    def delete_own(pipe):
        mine = pipe.get(key) == me.encode()
        pipe.multi()
        if mine:
            pipe.delete(key)

    try:
        yield
    finally:
        {
            "minted": lambda: locks.eval("return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])", 1, key, token),
            "hsetnx": lambda: locks.eval("return redis.call('hget', KEYS[1], 'owner') == ARGV[1] and redis.call('del', KEYS[1])", 1, key, me),
            "shortened": lambda: locks.set(key, me, xx=True, px=80),
            "watched": lambda: locks.transaction(delete_own, key),
            "abandoned": lambda: None,
        }[lock_kind]()


def lock():
    if lock_kind in ("minted", "hsetnx", "shortened", "watched", "abandoned"):
        return own_lock()
    return nullcontext() if lock_kind == "advisory" else locks.lock(key, timeout=2)


def work(turn=0):
    with lock(), transaction() as db:
        if lock_kind == "advisory":
            db.execute(sa.select(sa.func.pg_advisory_xact_lock(7)))
        wallet = db.get(Wallet, 100 + turn * work_kind.startswith("pay"))
        time.sleep(0.01)
        if not work_kind.startswith("pay"):
            wallet.cents = (Wallet.cents if work_kind == "atomic" else wallet.cents) + 1
            db.add(Receipt())
        elif wallet.cents == 0:
            charged.append(turn)
            if "VENDOR" in os.environ:
                urllib.request.urlopen(os.environ["VENDOR"] + "/charges", b"cents=1").close()
            db.execute(sa.update(Wallet).filter_by(id=wallet.id, cents=0).values(cents=1))


def worker(_):
    for turn in range(3):
        try:
            work(turn)
        except (redis.RedisError, sa.exc.SQLAlchemyError):
            pass
        time.sleep(0.02)


class Endpoint(BaseHTTPRequestHandler):
    def do_POST(self):
        work()
        self.send_response(204)
        self.end_headers()


if mode == "test" or not sa.inspect(engine).has_table("wallet"):
    Model.metadata.drop_all(engine)
    Model.metadata.create_all(engine)
    with transaction() as db:
        db.add_all(Wallet(id=100 + i, cents=0) for i in range(3))
    first_run = True
else:
    first_run = False
if mode == "once":
    assert work_kind != "mail" or locks.setnx("greeted:7", "yes") == first_run, "greeted twice"
    work()
elif mode == "test":
    list(ThreadPoolExecutor(3).map(worker, range(3)))
    with transaction() as db:
        cents, receipts = db.scalar(sa.select(sa.func.sum(Wallet.cents))), db.query(Receipt).count()
    wanted = {"pay": len(charged), "pay-idempotent": len(set(charged)), "pay-unchecked": cents}.get(work_kind, receipts)
    assert cents == wanted, f"{cents} cents instead of {wanted}"
else:
    ThreadingHTTPServer(("127.0.0.1", int(mode)), Endpoint).serve_forever()
