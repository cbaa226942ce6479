package shop

import (
	"context"
	"time"

	"github.com/gomodule/redigo/redis"
	goredis "github.com/redis/go-redis/v9"
)

// Right: with a TTL, and a script that compares the owner.
func Right(ctx context.Context, rdb *goredis.Client, token string) error {
	ok, err := rdb.SetNX(ctx, "lock:right", token, 10*time.Second).Result()
	if err != nil || !ok {
		return err
	}
	defer compareAndDelete.Run(context.WithoutCancel(ctx), rdb, []string{"lock:right"}, token)
	return work()
}

// Risky: without a TTL, and everybody removes it.
func Forever(ctx context.Context, rdb *goredis.Client) error {
	key := "lock:forever"
	if ok, err := rdb.SetNX(ctx, key, 1, 0).Result(); err != nil || !ok {
		return err
	}
	defer rdb.Del(ctx, key)
	return work()
}

// Risky: the holder may die between the two commands.
func TwoSteps(ctx context.Context, rdb *goredis.Client) error {
	if ok, err := rdb.SetNX(ctx, "lock:two", 1, 0).Result(); err != nil || !ok {
		return err
	}
	rdb.Expire(ctx, "lock:two", time.Minute)
	return work()
}

type Mutex struct {
	rdb *goredis.Client
	key string
}

func (m *Mutex) Lock(ctx context.Context) (bool, error) {
	return m.rdb.SetArgs(ctx, m.key, "1", goredis.SetArgs{Mode: "NX", TTL: time.Minute}).Result()
}

func (m *Mutex) Unlock(ctx context.Context) error {
	return m.rdb.Del(ctx, m.key).Err()
}

func Pool(conn redis.Conn, token string) error {
	if _, err := redis.String(conn.Do("SET", "leader", token, "NX", "PX", 5000)); err != nil {
		return err
	}
	return work()
}

// No locks: a cache, and a key that makes a request idempotent.
func Cache(ctx context.Context, rdb *goredis.Client, id string, value []byte) error {
	return rdb.SetNX(ctx, "user:"+id, value, time.Hour).Err()
}

func Once(ctx context.Context, rdb *goredis.Client, request string) (bool, error) {
	return rdb.SetNX(ctx, "seen:"+request, 1, 0).Result()
}

// Old clients take no context.
func OldLock(rdb *redis6.Client, name string) {
	if !rdb.SetNX("lock:"+name, 1, time.Minute).Val() {
		return
	}
	work()
	rdb.Del("lock:" + name)
}

// No lock: a text for people.
func Complain(ctx context.Context, conn *sql.Conn, err error) error {
	return fmt.Errorf("%s: pg_advisory_lock(%d): %w", "migrate", 7, err)
}

// Risky: the owner can change between the two commands, or is not compared at all.
func LockTwice(ctx context.Context, rdb *goredis.Client, key, token string) error {
	if ok, err := rdb.SetNX(ctx, key, token, time.Minute).Result(); err != nil || !ok {
		return err
	}
	work()
	owner, err := rdb.Get(ctx, key).Result()
	if err != nil || owner != token {
		return err
	}
	return rdb.Del(context.Background(), key).Err()
}

var remove = goredis.NewScript(`return redis.call("DEL", KEYS[1])`)

func LockScript(ctx context.Context, rdb *goredis.Client, key, token string) error {
	if ok, err := rdb.SetNX(ctx, key, token, time.Minute).Result(); err != nil || !ok {
		return err
	}
	work()
	if _, err := rdb.Get(ctx, "other").Result(); err != nil {
		return err
	}
	return remove.Run(context.Background(), rdb, []string{key}).Err()
}
