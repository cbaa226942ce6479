-- cache.lua, for Redis. Refresh only if acquire returns 1. The owner, here f3a9, is random for each acquire.
-- redis-cli --eval cache.lua lock:prices , acquire f3a9 30000
-- redis-cli --eval cache.lua lock:prices , release f3a9
local action, owner, ttl = ARGV[1], ARGV[2], ARGV[3]
if action == "acquire" and ttl then
  return redis.call("SET", KEYS[1], owner, "NX", "PX", ttl) and 1 or 0
elseif action == "release" and owner then
  return redis.call("GET", KEYS[1]) == owner and redis.call("DEL", KEYS[1]) or 0
end
return redis.error_reply("ERR expected acquire OWNER TTL_MS, or release OWNER")
