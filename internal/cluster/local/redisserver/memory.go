package redisserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	goredislib "github.com/redis/go-redis/v9"

	"lockchaos/internal/protocol/resp"
)

// Sizes for filling a node with new keys until it evicts the old ones.
const (
	FillerPrefix = "lockchaos:filler:"
	fillerSize   = 64 << 10
	headroom     = 16 * fillerSize // free memory below the limit when the limit is set
	maxFillers   = 20_000
	fillerTTL    = 24 * time.Hour // without one, a volatile policy could not evict them, and would refuse all writes
)

// Settings of a node while its memory is being filled, and after that.
var (
	evictKeys     = []string{"maxmemory-policy", "allkeys-lru", "maxmemory-samples", "64", "notify-keyspace-events", "Ee"}
	NoMemoryLimit = []string{"maxmemory", "0", "maxmemory-policy", "noeviction", "maxmemory-samples", "5", "notify-keyspace-events", ""}
)

// Eviction fills the memory of a node, and receives the node's reports of evicted keys.
type Eviction struct {
	client *goredislib.Client
	events *goredislib.PubSub
	filler string // prefix of the keys that fill the memory
}

const evictedChannel = "__keyevent@0__:evicted"

// NewEviction limits the memory of a server to a little more than it uses now.
func NewEviction(ctx context.Context, client *goredislib.Client, filler string) (*Eviction, error) {
	used, err := InfoField(ctx, client, "memory", "used_memory")
	if err != nil {
		return nil, err
	}
	n, err := strconv.ParseInt(used, 10, 64)
	if err != nil {
		return nil, fmt.Errorf("INFO memory: used_memory: %w", err)
	}
	if err := Configure(ctx, client, append([]string{"maxmemory", strconv.FormatInt(n+headroom, 10)}, evictKeys...)); err != nil {
		return nil, err
	}
	e := &Eviction{client, client.Subscribe(ctx, evictedChannel), filler}
	if _, err := e.newlyEvicted(ctx); err != nil {
		e.Close()
		return nil, err
	}
	return e, nil
}

// Close stops listening to the reports.
func (e *Eviction) Close() { _ = e.events.Close() } // an error of Close loses nothing

// Fill writes filler keys until all given keys are gone. It returns the given keys that were
// evicted.
func (e *Eviction) Fill(ctx context.Context, keys []string) ([]string, error) {
	filler := strings.Repeat("x", fillerSize)
	evicted := map[string]bool{}
	for i := range maxFillers {
		if err := e.client.Set(ctx, e.filler+strconv.Itoa(i), filler, fillerTTL).Err(); err != nil {
			return nil, err
		}
		reported, err := e.newlyEvicted(ctx)
		if err != nil {
			return nil, err
		}
		for _, k := range reported {
			evicted[k] = true
		}
		left := slices.DeleteFunc(slices.Clone(keys), func(k string) bool { return evicted[k] })
		if len(left) > 0 {
			there, err := e.client.Exists(ctx, left...).Result()
			if err != nil {
				return nil, err
			}
			if there > 0 {
				continue
			}
		}
		gone := slices.DeleteFunc(slices.Clone(keys), func(k string) bool { return !evicted[k] })
		slices.Sort(gone)
		return gone, nil
	}
	return nil, fmt.Errorf("its keys were not evicted, although %d large keys were written", maxFillers)
}

// newlyEvicted returns the keys that were evicted since the last call. The reply to a PING comes
// after all earlier reports.
func (e *Eviction) newlyEvicted(ctx context.Context) ([]string, error) {
	const longest = 5 * time.Second
	if err := e.events.Ping(ctx); err != nil {
		return nil, err
	}
	var keys []string
	for {
		m, err := e.events.ReceiveTimeout(ctx, longest)
		if err != nil {
			return nil, err
		}
		switch m := m.(type) {
		case *goredislib.Message:
			keys = append(keys, m.Payload)
		case *goredislib.Pong:
			return keys, nil
		}
	}
}

// Configure sets pairs of a name and a value in their order. Before Redis 7, CONFIG SET takes only one.
func Configure(ctx context.Context, client *goredislib.Client, settings []string) error {
	_, err := client.Pipelined(ctx, func(p goredislib.Pipeliner) error {
		for pair := range slices.Chunk(settings, 2) {
			p.ConfigSet(ctx, pair[0], pair[1])
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("CONFIG SET %s: %w", strings.Join(settings, " "), err)
	}
	return nil
}

// InfoField returns one field of a server's INFO.
func InfoField(ctx context.Context, client *goredislib.Client, section, field string) (string, error) {
	text, err := client.Info(ctx, section).Result()
	if err != nil {
		return "", err
	}
	v, ok := resp.Info(text)[field]
	if !ok {
		return "", errors.New("INFO " + section + " has no " + field)
	}
	return v, nil
}
