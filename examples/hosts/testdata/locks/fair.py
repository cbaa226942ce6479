"""A lock in several keys: a queue, and a key with a lease for each entry. The head of the queue holds it.

The release removes the head of the queue, whoever that is by now.
"""
from plain import FIXED, Lock

NAMES = "local queue, alive = KEYS[1] .. ':queue', KEYS[1] .. ':alive:' "
JOIN = NAMES + """for _, entry in ipairs(redis.call('LRANGE', queue, 0, -1)) do
  if redis.call('EXISTS', alive .. entry) == 0 then redis.call('LREM', queue, 0, entry) end
end
redis.call('SET', alive .. ARGV[1], 1, 'PX', ARGV[2])
return redis.call('RPUSH', queue, ARGV[1])"""
RENEW = NAMES + "return redis.call('PEXPIRE', alive .. ARGV[1], ARGV[2])"
LEAVE = NAMES + "redis.call('LREM', queue, 0, ARGV[1]) return redis.call('DEL', alive .. ARGV[1])"
POP = NAMES + "return redis.call('DEL', alive .. (redis.call('LPOP', queue) or ''))"


class Fair(Lock):
    def take(self):
        first = self.script(JOIN) == 1
        if not first:
            self.script(LEAVE)
        return first

    def extend(self):
        return self.script(RENEW)

    def release(self):
        return self.script(LEAVE if FIXED else POP)


Fair.run(several_keys=True)
