-- streams.lua, for Redis. Call it every 20 s, and play only while it returns 1. A TTL of 0 stops the stream.
-- redis-cli --eval streams.lua streams:5 , tv 2 60000
local device, allowed, ttl = ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3])
if not (allowed and ttl) then return redis.error_reply("ERR expected DEVICE ALLOWED TTL_MS") end
local time = redis.call("TIME")
local now = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call("ZREMRANGEBYSCORE", KEYS[1], "-inf", now)
redis.call("ZREM", KEYS[1], device)
if redis.call("ZCARD", KEYS[1]) >= allowed then return 0 end
redis.call("ZADD", KEYS[1], now + ttl, device)
if redis.call("PTTL", KEYS[1]) < ttl then redis.call("PEXPIRE", KEYS[1], ttl) end
return 1
