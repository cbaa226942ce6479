package resource

import (
	"cmp"
	"fmt"

	"lockchaos/workloads/workload"
)

// RedisStep returns the script for one operation of a workload in one form. The script checks the
// operation, executes it, and adds it to the ledger. KEYS are the value, the fence, the version and
// the ledger. The script returns three numbers: the status (see Answer), the new value, and
// the new version.
func RedisStep(w workload.Workload, f workload.Form) string {
	allow := cmp.Or(f.Redis.Allow, "true")
	if f.Relies == workload.Tokens {
		allow = fmt.Sprintf(`(%s) and fence(%q, %t)`, allow, f.Fence.Equal, f.Fence.Reads)
	}
	first, status := f.Redis.First, "ok and 1 or 0"
	if f.Idempotent {
		first += fmt.Sprintf(`local job = ARGV[10] local repeated = action == "write" and %s`, f.Redis.Repeated)
		allow, status = fmt.Sprintf("not repeated and (%s)", allow), "repeated and 2 or "+status
	}
	return fmt.Sprintf(redisSource, w.Redis.Value, first, allow, f.Redis.Write, status)
}

// An attempt passes the fence if its token is greater than the highest one so far. With the rule
// EqualOwn, an equal token also passes, but only in a later attempt of the same owner. See
// Kleppmann, "How to do distributed locking" (2016), for fencing tokens.
//
// Tokens stay strings: a Lua number has 53 bits, and nanoseconds need more.
const redisSource = `
local action, op, host, grant, owner, token, asked, seen, ttl = unpack(ARGV)
local version = redis.call("GET", KEYS[3]) or "0"

local function value() return %s end

local function greater(a, b)
  return string.sub(a, 1, 1) ~= "-" and (#a > #b or (#a == #b and a > b))
end

local function fence(equal, reads)
  if action == "read" and not reads then return true end
  local high = redis.call("HMGET", KEYS[2], "token", "owner", "op")
  local top, last = high[1] or "0", tonumber(high[3] or "0")
  local again = token == top and token ~= "0" and
    (equal == "all" or equal == "own" and owner == high[2] and tonumber(op) > last)
  if not greater(token, top) and not again then return false end
  redis.call("HSET", KEYS[2], "token", token, "owner", owner, "op", op)
  return true
end

%s
local before = value()
local ok = %s
if ok and action == "write" then
  %s
  version = redis.call("INCR", KEYS[3])
end
local after = value()
redis.call("RPUSH", KEYS[4],
  '{"op":' .. op .. ',"do":"' .. action .. '","host":' .. cjson.encode(host) .. ',"grant":' .. grant ..
  ',"token":' .. token .. ',"ok":' .. tostring(ok) .. ',"before":' .. before .. ',"value":' .. after .. '}')
return {%s, tonumber(after), tonumber(version)}`
