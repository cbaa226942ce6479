package netlab

import (
	"fmt"
	"time"
)

// story is one fault of the first machine, which has the master and a Sentinel.
type story struct {
	client client
	lock   lock
	fault  fault
	// These are seconds. Without a timeout, the client has its default.
	lasts, ttl, downAfter int
	timeout               float64
	// sentinel is the one that the workers ask first, from 1.
	sentinel int
	// cores are those of a Go worker.
	cores int
}

type (
	client string
	lock   string
	fault  string
)

const (
	goRedis  client = "go-redis"
	redisPy6 client = "redis-py@6.4.0"
	redisPy8 client = "redis-py@8.2.1"
	ioredis  client = "ioredis@5.8.2"

	single   lock = "single"
	sentinel lock = "sentinel"
	redsync  lock = "redsync"
	recipe   lock = "recipe"

	crash fault = "crash" // the processes end, and the machine refuses connections
	death fault = "death"
	cut   fault = "cut"
	hang  fault = "hang"
)

// All stories have this load.
const (
	workers  = 4
	work     = 20 * time.Millisecond
	meanRest = time.Second // uniform, from half of it
	retry    = 100 * time.Millisecond
	// afterwards is how long the workers go on after the repair. Each then ends its job.
	afterwards = 15 * time.Second
)

var stories = []story{
	{client: goRedis, lock: single, fault: crash, lasts: 22, ttl: 3, cores: 4},
	{client: goRedis, lock: single, fault: death, lasts: 33, ttl: 3, cores: 1},
	{client: goRedis, lock: single, fault: cut, lasts: 18, ttl: 4, timeout: 2, cores: 8},
	{client: goRedis, lock: single, fault: hang, lasts: 14, ttl: 3, cores: 8},
	{client: goRedis, lock: sentinel, fault: crash, lasts: 30, ttl: 3, downAfter: 9, sentinel: 1, cores: 8},
	{client: goRedis, lock: sentinel, fault: death, lasts: 45, ttl: 4, downAfter: 6, sentinel: 2, cores: 8},
	{client: goRedis, lock: sentinel, fault: death, lasts: 90, ttl: 3, downAfter: 4, sentinel: 1, cores: 1},
	{client: goRedis, lock: sentinel, fault: cut, lasts: 35, ttl: 3, timeout: 1, downAfter: 7, sentinel: 3, cores: 4},
	{client: goRedis, lock: sentinel, fault: hang, lasts: 42, ttl: 3, timeout: 2, downAfter: 5, sentinel: 1, cores: 4},
	{client: goRedis, lock: redsync, fault: crash, lasts: 48, ttl: 5, cores: 4},
	{client: goRedis, lock: redsync, fault: death, lasts: 40, ttl: 5, cores: 8},
	{client: goRedis, lock: redsync, fault: cut, lasts: 19, ttl: 6, timeout: 3, cores: 1},
	{client: goRedis, lock: redsync, fault: hang, lasts: 29, ttl: 10, timeout: 2, cores: 8},
	{client: goRedis, lock: recipe, fault: death, lasts: 32, ttl: 4, cores: 8},
	{client: goRedis, lock: recipe, fault: cut, lasts: 21, ttl: 30, cores: 4},
	{client: redisPy8, lock: single, fault: death, lasts: 17, ttl: 3},
	{client: redisPy8, lock: sentinel, fault: death, lasts: 37, ttl: 3, downAfter: 6, sentinel: 2},
	{client: redisPy6, lock: sentinel, fault: cut, lasts: 31, ttl: 3, downAfter: 5, sentinel: 3},
	{client: ioredis, lock: single, fault: cut, lasts: 16, ttl: 3},
	{client: ioredis, lock: sentinel, fault: death, lasts: 38, ttl: 3, downAfter: 5, sentinel: 1},
	{client: ioredis, lock: sentinel, fault: hang, lasts: 34, ttl: 3, timeout: 2, downAfter: 8, sentinel: 2},

	{client: goRedis, lock: single, fault: crash, lasts: 13, ttl: 6, cores: 1},
	{client: goRedis, lock: sentinel, fault: death, lasts: 65, ttl: 5, timeout: 0.5, downAfter: 3, sentinel: 1, cores: 2},
	{client: goRedis, lock: sentinel, fault: cut, lasts: 70, ttl: 3, timeout: 1, downAfter: 3, sentinel: 1, cores: 1},
	{client: goRedis, lock: sentinel, fault: cut, lasts: 44, ttl: 5, downAfter: 10, sentinel: 1, cores: 8},
	{client: goRedis, lock: sentinel, fault: hang, lasts: 50, ttl: 4, downAfter: 6, sentinel: 1, cores: 1},
	{client: goRedis, lock: sentinel, fault: hang, lasts: 26, ttl: 6, timeout: 3, downAfter: 4, sentinel: 2, cores: 8},
	{client: goRedis, lock: redsync, fault: crash, lasts: 31, ttl: 12, cores: 1},
	{client: goRedis, lock: redsync, fault: hang, lasts: 23, ttl: 9, timeout: 0.2, cores: 4},
	{client: goRedis, lock: recipe, fault: crash, lasts: 25, ttl: 20, cores: 8},
	{client: goRedis, lock: recipe, fault: hang, lasts: 27, ttl: 12, cores: 2},
	{client: redisPy8, lock: sentinel, fault: hang, lasts: 30, ttl: 4, downAfter: 7, sentinel: 3},
	{client: redisPy6, lock: sentinel, fault: death, lasts: 28, ttl: 4, timeout: 1, downAfter: 4, sentinel: 2},
	{client: ioredis, lock: single, fault: death, lasts: 29, ttl: 4},
	{client: ioredis, lock: sentinel, fault: crash, lasts: 20, ttl: 4, downAfter: 6, sentinel: 1},
	{client: ioredis, lock: sentinel, fault: cut, lasts: 36, ttl: 4, timeout: 2, downAfter: 5, sentinel: 3},
}

func (s story) String() string {
	return fmt.Sprintf("%s-%s-%s-%ds", s.client, s.lock, s.fault, s.lasts)
}

func (s story) machines() int {
	return map[lock]int{single: 1, sentinel: 3, redsync: 5, recipe: 5}[s.lock]
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }
