package sim_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
)

// This file plays a story with plain workers on stock servers. It uses no part of chaos.

func (s story) startServers(t *testing.T) map[string]*redistest.Stock {
	all := map[string]*redistest.Stock{}
	config := fmt.Sprintln("min-replicas-to-write", s.minReplicas)
	for i := range map[string]int{"single": 1, "sentinel": 3, "redlock": 5}[s.lock] {
		own := config
		if s.lock == "sentinel" && i > 0 {
			own += fmt.Sprintln("replicaof 127.0.0.1", all["n1"].Port)
		}
		all[fmt.Sprint("n", i+1)] = redistest.StartStock(t, own)
	}
	if s.lock != "sentinel" {
		return all
	}
	says := func(name, words string) func() bool {
		return func() bool { return strings.Contains(all[name].Info(t.Context()).Val(), words) }
	}
	stalltest.Until(t, "n2 follows", says("n2", "master_link_status:up"))
	stalltest.Until(t, "n3 follows", says("n3", "master_link_status:up"))
	config = fmt.Sprintf("sentinel monitor g 127.0.0.1 %d 2\nsentinel down-after-milliseconds g %d\n", all["n1"].Port, 1000*s.downAfter)
	for _, name := range sentinels {
		all[name] = redistest.StartStock(t, config, "--sentinel")
	}
	for _, name := range sentinels {
		stalltest.Until(t, name+" knows the others", says(name, "slaves=2,sentinels=3"))
	}
	time.Sleep(3 * time.Second)
	return all
}

var sentinels = []string{"s1", "s2", "s3"}

// newLock returns a function that tries to take the lock, with clients of its own.
func (s story) newLock(t *testing.T, servers map[string]*redistest.Stock) func(context.Context) (release func(), err error) {
	var clients []*redis.Client
	if s.lock == "sentinel" {
		addresses := []string{servers["s1"].Addr, servers["s2"].Addr, servers["s3"].Addr}
		clients = append(clients, redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "g", SentinelAddrs: addresses, PoolSize: 20}))
	} else {
		for _, server := range servers {
			clients = append(clients, redis.NewClient(&redis.Options{Addr: server.Addr, PoolSize: 20}))
		}
	}
	var pools []redsyncredis.Pool
	for _, c := range clients {
		t.Cleanup(func() { c.Close() })
		pools = append(pools, goredis.NewPool(c))
	}
	if s.lock == "redlock" {
		return func(ctx context.Context) (func(), error) {
			m := redsync.New(pools...).NewMutex("lock")
			return func() { _, _ = m.Unlock() }, m.LockContext(ctx)
		}
	}
	return func(ctx context.Context) (func(), error) { return s.setNX(ctx, clients[0]) }
}

func (s story) setNX(ctx context.Context, c *redis.Client) (release func(), err error) {
	value := rand.Text()
	release = func() {
		c.Eval(ctx, "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end", []string{"lock"}, value)
	}
	p := c.Pipeline()
	set := p.SetNX(ctx, "lock", value, s.ttl())
	var confirmed *redis.Cmd
	if s.wait {
		confirmed = p.Do(ctx, "WAIT", 1, 100)
	}
	if _, err := p.Exec(ctx); err != nil || !set.Val() {
		return nil, errors.Join(err, errors.New("no lock"))
	}
	if s.wait && confirmed.Val() == int64(0) {
		release()
		return nil, errors.New("no replica")
	}
	return release, nil
}

// onStockServers returns the longest time without a job, in seconds.
func (s story) onStockServers(t *testing.T) float64 {
	servers, began := s.startServers(t), time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), s.length())
	defer cancel()
	var wg sync.WaitGroup
	var mu sync.Mutex
	var jobs []time.Duration
	for range workers {
		lock := s.newLock(t, servers)
		wg.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(pause) {
				if release, err := lock(ctx); err == nil {
					time.Sleep(work)
					mu.Lock()
					jobs = append(jobs, time.Since(began))
					mu.Unlock()
					release()
				}
			}
		})
	}
	for _, x := range s.steps {
		for name := range strings.SplitSeq(x.nodes, ",") {
			wg.Go(func() {
				time.Sleep(seconds(x.at))
				x.strike(t, servers[name])
			})
		}
	}
	wg.Wait()
	return longestGap(jobs, s.length())
}

func (x step) strike(t *testing.T, server *redistest.Stock) {
	wait := func() { time.Sleep(seconds(x.lasts)) }
	switch x.do {
	case kill:
		server.Killed(t, wait)
	case hang:
		server.Stopped(t, wait)
	case failover:
		if err := server.Do(t.Context(), "SENTINEL", "FAILOVER", "g").Err(); err != nil {
			t.Error(err)
		}
	}
}
