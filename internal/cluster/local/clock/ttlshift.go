package clock

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster"
)

// shiftScript shifts the TTLs of the given keys, or of all keys that match a pattern, as a jump of
// the clock would. It collects the keys first, because a scan may return a key twice. TTLs may fall
// while the script runs, so its check accepts a slightly shorter TTL. The script returns the number
// of keys with a TTL, and how many of these keys have expired because of the shift.
const shiftScript = `
local by, cursor, keys = tonumber(ARGV[1]), "0", {}
for _, key in ipairs(KEYS) do keys[key] = true end
if #KEYS == 0 then repeat
	local page = redis.call("SCAN", cursor, "MATCH", ARGV[2], "COUNT", 1000)
	cursor = page[1]
	for _, key in ipairs(page[2]) do keys[key] = true end
until cursor == "0" end
local shifted, gone = 0, 0
for key in pairs(keys) do
	local hash = redis.pcall("HGETALL", key)
	for i = 1, #hash, 2 do
		local left = redis.pcall("HPTTL", key, "FIELDS", 1, hash[i])[1]
		if not left then break end -- fields cannot expire on this server
		if left >= 0 then
			shifted = shifted + 1
			if left <= by then gone = gone + 1 end
			redis.call("HPEXPIRE", key, math.max(0, left - by), "FIELDS", 1, hash[i])
		end
	end
	local left = redis.call("PTTL", key)
	if left >= 0 then
		shifted = shifted + 1
		if left <= by then
			gone = gone + redis.call("DEL", key)
		else
			redis.call("PEXPIRE", key, left - by)
			local now = redis.call("PTTL", key)
			if now > left - by or by < 0 and now <= left then
				return redis.error_reply("the TTL of " .. key .. " was not shifted")
			end
		end
	end
end
return {tostring(shifted), tostring(gone)}`

// ErrNoTTL means that there was no TTL to shift.
var ErrNoTTL = errors.New("no key has a TTL: there was nothing to shift")

// ShiftTTLs shifts the TTLs of keys. The caller must know the keys, because a search through many
// keys would block the server.
func ShiftTTLs(ctx context.Context, c *redis.Client, keys []string, by time.Duration) (proof string, err error) {
	if len(keys) == 0 {
		return "", ErrNoTTL
	}
	return Shift(ctx, c, keys, "", by)
}

// Shift shifts the TTLs of keys, or of all keys under a prefix if keys is empty.
func Shift(ctx context.Context, c *redis.Client, keys []string, prefix string, by time.Duration) (string, error) {
	reply, err := c.Eval(ctx, shiftScript, keys, by.Milliseconds(), cluster.KeyPattern(prefix)).StringSlice()
	switch {
	case err != nil:
		return "", fmt.Errorf("cannot shift TTLs: %w", err)
	case len(reply) != 2:
		return "", fmt.Errorf("cannot shift TTLs: unexpected reply %q", reply)
	case reply[0] == "0":
		return "", ErrNoTTL
	}
	return fmt.Sprintf("%s of %s: %s key(s), %s of them expired by it", ByShift, by, reply[0], reply[1]), nil
}
