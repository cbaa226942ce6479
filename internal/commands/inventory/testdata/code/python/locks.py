import threading

import etcd3
import redis
import redis_lock
from django.db import transaction
from kazoo.client import KazooClient

r = redis.Redis()
etcd = etcd3.client()
zk = KazooClient(hosts="127.0.0.1:2181")


def right():
    """Right: r.lock("in the documentation") has a timeout."""
    with r.lock("right", timeout=10, blocking_timeout=5):
        work()


def forever():
    with r.lock("forever"):
        work()


def careless():
    lock = r.lock("careless", timeout=10)
    lock.acquire(blocking=False)
    work()
    lock.release()


def pay(order):
    with transaction.atomic():
        with r.lock(f"pay:{order}", timeout=10):
            work()


def pay_right(order):
    with r.lock(f"pay:{order}", timeout=10):
        with transaction.atomic():
            work()


def other_library():
    with redis_lock.Lock(r, "other", expire=60, auto_renewal=True):
        work()
    with redis_lock.Lock(r, "other-forever"):
        work()


def by_hand(token):
    if not r.set("lock:job", token, nx=True, ex=30):
        return
    try:
        work()
    finally:
        r.delete("lock:job")


def compare(token):
    if not r.set("lock:compare", token, nx=True, px=30_000):
        return
    try:
        work()
    finally:
        r.eval(COMPARE_AND_DELETE, 1, "lock:compare", token)


def two_steps():
    if r.setnx("two_steps_lock", 1):
        r.expire("two_steps_lock", 30)
        work()


def services():
    with etcd.lock("job", ttl=20):
        work()
    lock = zk.Lock("/lockpath", "my-identifier")
    with lock:
        work()
    election = zk.Election("/electionpath", "my-identifier")
    election.run(work)


def advisory(cursor):
    cursor.execute("""
        SELECT pg_try_advisory_xact_lock(%s)
    """, [1])


def local(token):
    """SELECT pg_advisory_lock(1) is only documentation."""
    mutex = threading.Lock()
    mutex.acquire(blocking=False)
    r.set("cache:1", "value", nx=True)


def lock_in_cache(user):
    lock_id = f"lock-{user}"
    if cache.add(lock_id, "running", LOCK_EXPIRE):
        try:
            work()
        finally:
            cache.delete(lock_id)


def sqlalchemy_lock(session):
    session.scalar(select(func.pg_try_advisory_lock(42)))


def fill_cache(key):
    cache.add(key, "value", 60)


def release_with_watch(r, id):
    key = f"lock:watched:{id}"
    if not r.set(key, me, nx=True, ex=30):
        return
    with r.pipeline() as p:
        p.watch(key)
        if p.get(key) == me:
            p.multi()
            p.delete(key)
            p.execute()


def release_in_two_steps(r, id):
    key = f"lock:steps:{id}"
    if not r.set(key, me, nx=True, ex=30):
        return
    if r.get(key) == me:
        r.delete(key)
