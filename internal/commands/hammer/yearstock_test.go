package hammer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	mathrand "math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// This file checks the costs of the year with plain workers on stock servers. Of chaos, they use only the recipe.

const stockTTL = 8 * time.Second

// machine has a Redis, and perhaps a Sentinel.
type machine []*redistest.Stock

func (m machine) during(t *testing.T, fail func(*redistest.Stock, testing.TB, func()), length time.Duration) {
	var wg sync.WaitGroup
	for _, s := range m {
		wg.Go(func() { fail(s, t, func() { time.Sleep(length) }) })
	}
	wg.Wait()
}

func stockMachines(t *testing.T, lock string) (all []machine) {
	for i := range map[string]int{"single": 1, "sentinel": 3, "redlock": 5, "redlock:hardened": 5}[lock] {
		config := ""
		if lock == "sentinel" && i > 0 {
			config = fmt.Sprintln("replicaof 127.0.0.1", all[0][0].Port)
		}
		all = append(all, machine{redistest.StartStock(t, config)})
	}
	if lock != "sentinel" {
		return all
	}
	says := func(s *redistest.Stock, words string) {
		stalltest.Until(t, words, func() bool { return strings.Contains(s.Info(t.Context()).Val(), words) })
	}
	says(all[1][0], "master_link_status:up")
	says(all[2][0], "master_link_status:up")
	for i := range all {
		all[i] = append(all[i], redistest.StartStock(t, fmt.Sprintf("sentinel monitor g 127.0.0.1 %d 2\n", all[0][0].Port), "--sentinel"))
	}
	for _, m := range all {
		says(m[1], "slaves=2,sentinels=3")
	}
	return all
}

// plainLock has clients of its own. Their pools have the size of two processors, as in the simulation.
func plainLock(t *testing.T, lock string, all []machine) func(context.Context) (release func(), err error) {
	var clients []*redis.Client
	var pools []redsyncredis.Pool
	var sentinels []string
	for _, m := range all {
		clients = append(clients, redis.NewClient(&redis.Options{Addr: m[0].Addr, PoolSize: 20, ContextTimeoutEnabled: lock == "redlock:hardened"}))
		pools, sentinels = append(pools, goredis.NewPool(clients[len(clients)-1])), append(sentinels, m[len(m)-1].Addr)
	}
	switch lock {
	case "sentinel":
		clients = []*redis.Client{redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "g", SentinelAddrs: sentinels, PoolSize: 20})}
	case "redlock":
		return func(ctx context.Context) (func(), error) {
			m := redsync.New(pools...).NewMutex("lock")
			return func() { _, _ = m.Unlock() }, m.LockContext(ctx)
		}
	case "redlock:hardened":
		system, _ := locks.Find("redlock")
		recipe, err := locks.Open(system, locks.Config{Clients: clients, Name: "lock", TTL: stockTTL, Options: locks.Options{Breaker: true}})
		if err != nil {
			t.Fatal(err)
		}
		return func(ctx context.Context) (func(), error) {
			g, err := recipe.Acquire(ctx)
			return func() { _ = g.Release(ctx) }, err
		}
	}
	return func(ctx context.Context) (func(), error) {
		value, began := rand.Text(), time.Now()
		if !clients[0].SetNX(ctx, "lock", value, stockTTL).Val() || time.Since(began) > stockTTL {
			return nil, errors.New("no lock")
		}
		return func() {
			clients[0].Eval(ctx, "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end", []string{"lock"}, value)
		}, nil
	}
}

// stopwatch adds up the time for which the jobs of one worker were late.
type stopwatch struct {
	sync.Mutex
	began time.Time // of the open job
	sum   time.Duration
}

const stockWork, stockRest = 50 * time.Millisecond, 2450 * time.Millisecond

// lap ends the open job, and begins one at next, unless that is zero.
func (w *stopwatch) lap(next time.Time) time.Duration {
	w.Lock()
	defer w.Unlock()
	if late := time.Since(w.began) - stockWork - time.Second; !w.began.IsZero() && late > 0 {
		w.sum += late + stockRest
	}
	w.began = next
	return w.sum
}

func onStockServers(t *testing.T, lock string, a annual.Assumption) time.Duration {
	all := stockMachines(t, lock)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	watches := make([]stopwatch, 5)
	for i := range watches {
		w, try := &watches[i], plainLock(t, lock, all)
		go func() {
			for ctx.Err() == nil {
				time.Sleep(time.Duration(mathrand.ExpFloat64() * float64(stockRest)))
				w.lap(time.Now())
				release, err := try(ctx)
				for ; err != nil && ctx.Err() == nil; release, err = try(ctx) {
					time.Sleep(100 * time.Millisecond)
				}
				if err == nil {
					time.Sleep(stockWork)
					release()
					w.lap(time.Time{})
				}
			}
		}()
	}
	time.Sleep(10 * time.Second)
	switch a.Kind() {
	case annual.Death:
		all[0].during(t, (*redistest.Stock).Killed, a.Length)
	case annual.Hang:
		all[0].during(t, (*redistest.Stock).Stopped, a.Length)
	case annual.Upgrade:
		for i := len(all) - 1; i >= 0; i-- {
			if i == 0 && lock == "sentinel" {
				if err := all[0][1].Do(ctx, "SENTINEL", "FAILOVER", "g").Err(); err != nil {
					t.Error(err)
				}
				time.Sleep(40 * time.Second)
			}
			all[i][0].Save(ctx)
			all[i].during(t, (*redistest.Stock).Killed, a.Length)
			time.Sleep(15 * time.Second)
		}
	}
	time.Sleep(20 * time.Second)
	var sum time.Duration
	for i := range watches {
		sum += watches[i].lap(time.Time{})
	}
	return sum / time.Duration(len(watches))
}

// Promise: the annual estimate agrees with unmodified servers.
// A single real fault may or may not leave a lock behind, so it can differ from the mean by a lease.
func TestTheYearOnStockServers(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	testtier.Needs(t, testtier.Redis)
	logging.Disable()
	assume, names := only("deaths=90s", "hangs=20s", "upgrades=10s", "cores=2"), []string{"single", "sentinel", "redlock", "redlock:hardened"}
	y := yearAlone(t, withYear(t, options(0, "", names...), assume...))
	var wg sync.WaitGroup
	for i, col := range y.Columns {
		for _, cost := range col.Costs {
			want := cost.Without
			if y.AssumptionOf(cost.Fault).Rate == 0 {
				continue
			}
			if names[i] == "sentinel" || cost.Fault == annual.Upgrade.Name { // only the master's machine costs anything, and an upgrade has all
				want *= float64(cost.Times)
			}
			wg.Go(func() {
				t.Run(names[i]+", "+cost.Fault, func(t *testing.T) {
					got := onStockServers(t, names[i], y.AssumptionOf(cost.Fault)).Seconds()
					t.Logf("%.1f s of outage, in the year %.1f s", got, want)
					if math.Abs(got-want) > stockTTL.Seconds()+want/5 {
						t.Fail()
					}
				})
			})
		}
	}
	wg.Wait()
}
