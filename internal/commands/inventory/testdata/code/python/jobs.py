import redis

client = redis.Redis()

RELEASE = """
return redis.call("UNLINK", KEYS[1])
"""

COMPARE = """
if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end
"""


# Risky: the owner can change between the GET and the DEL. Only the name of the function says what it is.
def acquire(name, owner, ttl):
    ok = client.set(name, owner, nx=True, px=ttl)
    return bool(ok)


def release(name, owner):
    if client.get(name) != owner:
        return False
    return client.delete(name) == 1


# Risky: the scripts compare no owner.
def acquire_nightly(token):
    if client.set("nightly", token, nx=True, px=30000):
        work()
        client.eval('return redis.call("DEL", KEYS[1])', 1, "nightly")


def acquire_weekly(token):
    if client.set("weekly", token, nx=True, px=30000):
        work()
        client.eval(RELEASE, 1, "weekly")


# Right.
def acquire_monthly(token):
    if client.set("monthly", token, nx=True, px=30000):
        work()
        client.eval(COMPARE, 1, "monthly", token)


# Risky: the GET compares no owner.
def acquire_yearly(token):
    if client.set("yearly", token, nx=True, px=30000):
        work()
        if client.get("yearly") is not None:
            client.delete("yearly")


# Probably an idempotent request.
def first(request):
    return client.set("seen:" + request, 1, nx=True, ex=3600)
