package state

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// expiry is the name of the fact that says when a key expires.
const expiry = "expiry"

// Keys lists the keys of a Redis database.
func Keys(ctx context.Context, c redis.Cmdable, skip func(key string) bool) ([]string, error) {
	keys := map[string]bool{}
	scan := c.Scan(ctx, 0, "", 1000).Iterator()
	for key := range scan.Vals(ctx) {
		if !skip(key) {
			keys[key] = true
		}
		if len(keys) > MaxRows {
			return nil, fmt.Errorf("it has more than %d keys", MaxRows)
		}
	}
	return slices.Collect(maps.Keys(keys)), scan.Err()
}

// ReadRedis adds the keys of a database to s, with prefix before their names.
func ReadRedis(ctx context.Context, s State, c redis.Cmdable, prefix string, skip func(key string) bool) error {
	keys, err := Keys(ctx, c, skip)
	if err != nil {
		return err
	}
	for _, key := range keys {
		t := &Table{Family: prefix + key[:strings.IndexAny(key, ":/")+1] + "*", Unit: "entries", TTL: max(0, c.PTTL(ctx, key).Val())}
		t.Facts = map[string]string{}
		if t.TTL > 0 {
			t.Facts[expiry] = time.Now().Add(t.TTL).UTC().Format(time.RFC3339Nano)
		}
		switch err := readKey(ctx, t, c, key); {
		case err == nil:
			s[prefix+key] = t
		case !errors.Is(err, redis.Nil): // Nil means that the key has just expired
			return fmt.Errorf("key %q: %w", key, err)
		}
	}
	return nil
}

func readKey(ctx context.Context, t *Table, c redis.Cmdable, key string) error {
	add := func(key string, values map[string]string) { t.Rows = append(t.Rows, NewRow(key, values)) }
	single := func(value *redis.StringCmd) error {
		add(Only, map[string]string{"": value.Val()})
		return value.Err()
	}
	members := func(list *redis.StringSliceCmd) error {
		for _, m := range list.Val() {
			add("", map[string]string{"": m})
		}
		return list.Err()
	}
	switch c.Type(ctx, key).Val() {
	case "string":
		return single(c.Get(ctx, key))
	case "list":
		t.Ordered = true
		return members(c.LRange(ctx, key, 0, -1))
	case "set":
		return members(c.SMembers(ctx, key))
	case "hash":
		all, err := c.HGetAll(ctx, key).Result()
		for field, value := range all {
			add(field, map[string]string{"": value})
		}
		return err
	case "zset":
		all, err := c.ZRangeWithScores(ctx, key, 0, -1).Result()
		for _, z := range all {
			add(fmt.Sprint(z.Member), map[string]string{"": fmt.Sprint(z.Member), "score": fmt.Sprint(z.Score)})
		}
		return err
	case "stream":
		t.Ordered = true
		all, err := c.XRange(ctx, key, "-", "+").Result()
		for _, m := range all {
			values := map[string]string{}
			for name, v := range m.Values {
				values[name] = fmt.Sprint(v)
			}
			add("", values)
		}
		groups, errGroups := c.XInfoGroups(ctx, key).Result()
		for _, g := range groups {
			unread := slices.DeleteFunc(slices.Clone(all), func(m redis.XMessage) bool { return !isLater(m.ID, g.LastDeliveredID) })
			add("group "+g.Name, map[string]string{"pending": fmt.Sprint(g.Pending), "unread": fmt.Sprint(len(unread))})
		}
		return errors.Join(err, errGroups)
	}
	return single(c.Dump(ctx, key))
}

// isLater compares two ids of a stream, such as 1700000000000-3.
func isLater(id, than string) bool {
	var a, b [2]uint64
	_, _ = fmt.Sscanf(id+" "+than, "%d-%d %d-%d", &a[0], &a[1], &b[0], &b[1]) // the server has written them
	return slices.Compare(a[:], b[:]) > 0
}
