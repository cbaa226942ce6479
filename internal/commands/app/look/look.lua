-- Reads each key, but never more than ARGV[1] members or ARGV[2] bytes of it. ARGV[3] says whether
-- fields can expire. The arguments from the fifth on are fields to read from a hash that is too large.
-- For each key, the reply has: type, TTL, size, "1" if whole or "?" if its bytes are unknown, the number
-- of items, and the items.
-- If ARGV[4] is true, the server's count of changes comes last.
local members, bytes, out = tonumber(ARGV[1]), tonumber(ARGV[2]), {}
local sizes = {string = 'strlen', hash = 'hlen', zset = 'zcard', list = 'llen', set = 'scard', stream = 'xlen'}
local compact = {ziplist = true, listpack = true, listpackex = true}
local function text(n) return string.format('%.0f', n) end
for _, key in ipairs(KEYS) do
  local kind, size, items = redis.call('type', key).ok, 0, {}
  if sizes[kind] then size = redis.call(sizes[kind], key) end
  local whole = kind == 'none' or kind == 'string' and size <= bytes
  local unread = '0'
  if sizes[kind] and kind ~= 'string' and kind ~= 'stream' and size <= members then
    local used = redis.pcall('memory', 'usage', key, 'samples', 0)
    if type(used) == 'number' then
      whole = used <= bytes
    elseif kind == 'hash' or kind == 'zset' then
      -- The server keeps these in a compact encoding only while each member is short.
      whole, unread = compact[redis.pcall('object', 'encoding', key)], '?'
    end
  end
  if kind == 'hash' then
    local fields = whole and redis.call('hkeys', key) or {unpack(ARGV, 5)}
    for _, field in ipairs(fields) do
      local value = redis.call('hstrlen', key, field) <= bytes and redis.call('hget', key, field)
      if value then
        local n, ttl = #items, ARGV[3] == 'true' and redis.call('hpttl', key, 'fields', 1, field)[1] or -1
        items[n + 1], items[n + 2], items[n + 3] = field, value, text(ttl)
      end
    end
  elseif not whole then
  elseif kind == 'string' then items = {redis.call('get', key)}
  elseif kind == 'zset' then items = redis.call('zrange', key, 0, -1, 'withscores')
  elseif kind == 'list' then items = redis.call('lrange', key, 0, -1)
  elseif kind == 'set' then items = redis.call('smembers', key)
  end
  for _, word in ipairs({kind, text(redis.call('pttl', key)), text(size), whole and '1' or unread, text(#items)}) do
    out[#out + 1] = word
  end
  for _, item in ipairs(items) do out[#out + 1] = item end
end
local function info(section, pattern)
  local lines = ARGV[4] == 'true' and redis.pcall('info', section)
  return type(lines) == 'string' and lines:match(pattern)
end
-- The server does not count a ZADD that writes the same score again.
local changes = info('persistence', 'rdb_changes_since_last_save:(%d+)')
out[#out + 1] = changes and changes .. ' ' .. (info('commandstats', 'cmdstat_zadd:calls=(%d+)') or 0) or ''
return out
