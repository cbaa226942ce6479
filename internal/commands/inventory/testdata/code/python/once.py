ACQUIRE = """if not redis.call("SET", KEYS[1], ARGV[1], "NX") then return 0 end
return redis.call("INCR", KEYS[1] .. ":token")"""


def once(redis, name, owner):
    return redis.eval(ACQUIRE, 1, name, owner)
