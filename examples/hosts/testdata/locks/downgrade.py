"""The last release of a writer deletes the key, although the same thread still reads."""
import secrets

from plain import CLOCK, FIXED, Lock

THREAD = secrets.token_hex(8)

# The key maps each entry to the end of its lease. An entry is a mode, a thread and an owner value.
SWEEP = CLOCK + """local me, mine, others = ARGV[3] .. ':' .. ARGV[4] .. ':' .. ARGV[1], {}, {}
for _, entry in ipairs(redis.call('HKEYS', KEYS[1])) do
  local mode, thread = entry:match('(%a+):(%x+)')
  if tonumber(redis.call('HGET', KEYS[1], entry)) < now then redis.call('HDEL', KEYS[1], entry)
  elseif thread == ARGV[4] then mine[mode] = (mine[mode] or 0) + 1
  else others[mode] = true end
end """
IF_ROOM = "if others.write or others.read and ARGV[3] == 'write' then return 0 end "
IF_ENTERED = "if redis.call('HEXISTS', KEYS[1], me) == 0 then return 0 end "
RENEW = "redis.call('HSET', KEYS[1], me, now + ARGV[2]) return redis.call('PEXPIRE', KEYS[1], ARGV[2])"
LEAVE = "redis.call('HDEL', KEYS[1], me) return next(mine) and 1 or 0"
CLEAR = "if mine.write == 1 and redis.call('HEXISTS', KEYS[1], me) == 1 and ARGV[3] == 'write' then redis.call('DEL', KEYS[1]) end "


class Downgrading(Lock):
    def take(self):
        return self.script(SWEEP + IF_ROOM + RENEW, self.mode, THREAD)

    def extend(self):
        return self.script(SWEEP + IF_ENTERED + RENEW, self.mode, THREAD)

    def release(self):
        return self.script(SWEEP + ("" if FIXED else CLEAR) + LEAVE, self.mode, THREAD)


Downgrading.run(read=True, reentry=True, read_in_write=True, downgrade=True)
