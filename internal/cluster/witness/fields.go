package witness

import (
	"context"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/protocol/resp"
)

// fieldTTLs returns each field of a hash, followed by its TTL. It is a script because HPTTL needs
// the names of the fields. It skips large hashes, which are no locks.
const fieldTTLs = `
local size, found = redis.pcall("HLEN", KEYS[1]), {}
if type(size) ~= "number" or size > 100 then return found end
local hash = redis.call("HGETALL", KEYS[1])
for i = 1, #hash, 2 do
	found[i], found[i+1] = hash[i], redis.call("HPTTL", KEYS[1], "FIELDS", 1, hash[i])[1]
end
return found`

// HasFieldTTLs reports whether fields of hashes can expire on a server, and whether the client may
// read their TTLs. key is a key that the client may use, and that does not exist.
func HasFieldTTLs(ctx context.Context, c *redis.Client, key string) bool {
	return c.HPTTL(ctx, key, "f").Err() == nil && c.Eval(ctx, fieldTTLs, []string{key}).Err() == nil
}

// QueueFieldTTLs adds a read of the TTLs of a hash's fields to a transaction. After the transaction,
// complete adds them to a look.
func QueueFieldTTLs(ctx context.Context, p redis.Pipeliner, key string) (complete func(*Look)) {
	reply := p.Eval(ctx, fieldTTLs, []string{key})
	return func(l *Look) {
		list, _ := reply.Slice()
		for i := 1; i < len(list); i += 2 {
			if ms, ok := list[i].(int64); ok && list[i-1] == l.Field {
				l.limit(ms)
			}
		}
	}
}

func (l *Look) readFieldTTLs(reply []byte) {
	list := resp.Elements(reply)
	for i := 1; i < len(list); i += 2 {
		if ms, err := strconv.ParseInt(resp.Text(list[i]), 10, 64); err == nil && resp.Text(list[i-1]) == l.Field {
			l.limit(ms)
		}
	}
}

// limit shortens the lease to the TTL of the owner's field. A negative TTL means that it has none.
func (l *Look) limit(ms int64) {
	if left := time.Duration(ms) * time.Millisecond; ms >= 0 && (!l.Ends || left < l.Left) {
		l.Ends, l.FieldEnds, l.Left = true, true, left
	}
}
