package remedy

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
)

// withAndWithout runs a test with the printed steps, and without them. It must report a failure only without them.
func withAndWithout(t *testing.T, remedies []Remedy, fails func(t *testing.T, steps []Remedy) bool) {
	t.Parallel()
	for name, steps := range map[string][]Remedy{"with": remedies, "without": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if failed := fails(t, steps); failed != (steps == nil) {
				t.Errorf("the lock failed: %t", failed)
			}
		})
	}
}

func expectNoLoss(t *testing.T, steps []Remedy, lost int) {
	t.Helper()
	if steps != nil && lost > 0 {
		t.Errorf("%d keys are lost", lost)
	}
}

func TestSyncEachWriteOnAServerWithSnapshots(t *testing.T) {
	withAndWithout(t, []Remedy{SyncEachWrite()}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 1, 0, "appendonly no")
		s := g.servers[0]
		lostOn := s.writes()
		follow(t, g, steps...)
		first := takes(t, s.Client, "lock", 0)
		s.restart()
		expectNoLoss(t, steps, lostOn(s))
		return first && takes(t, s.Client, "lock", 0)
	})
}

func TestEditingTheConfigFirstLosesAllData(t *testing.T) {
	s := newGroup(t, 0, 0).servers[0]
	s.write(append(s.lines(), "appendonly yes"))
	s.restart()
	if keys := s.send("DBSIZE"); keys != "0" {
		t.Errorf("%s keys are left, so the warning is wrong", keys)
	}
}

func TestRestartDelay(t *testing.T) {
	const ttl = 1500 * time.Millisecond
	withAndWithout(t, []Remedy{RestartDelay(ttl)}, func(t *testing.T, steps []Remedy) bool {
		g, lease := newGroup(t, 0, 0), ttl
		if steps == nil { // so that a busy machine cannot hide the failure
			lease = time.Hour
		}
		s := g.servers[0]
		lostOn := s.writes()
		follow(t, g, steps...)
		expectNoLoss(t, steps, lostOn(s))
		end := time.Now().Add(lease)
		s.send(fmt.Sprint("SET lock first NX PX ", lease.Milliseconds()))
		s.restart()
		if s.send("GET token") != "4711" {
			t.Error("the snapshot is lost")
		}
		return takes(t, s.Client, "lock", 0) && time.Now().Before(end)
	})
}

// fill writes until a server refuses, or has evicted the lock.
func fill(t *testing.T, s *server) {
	large := strings.Repeat("x", 1<<15)
	for i := 0; s.Set(t.Context(), fmt.Sprint("cache:", i), large, 2*time.Hour).Err() == nil && s.send("EXISTS lock") == "1"; i++ {
	}
}

var evicting = []string{"maxmemory 8mb", "maxmemory-policy volatile-ttl"}

func TestNoEviction(t *testing.T) {
	withAndWithout(t, []Remedy{NoEviction()}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 0, 0, evicting...)
		s := g.servers[0]
		lostOn := s.writes()
		follow(t, g, steps...)
		expectNoLoss(t, steps, lostOn(s))
		s.restart() // the setting must last
		first := takes(t, s.Client, "lock", 0)
		fill(t, s)
		return first && s.send("EXISTS lock") == "0"
	})
}

func TestNoEvictionSparesACache(t *testing.T) {
	g := newGroup(t, 0, 0, evicting...)
	s := g.servers[0]
	takes(t, s.Client, "lock", 0)
	fill(t, s)
	for _, when := range []string{"before", "after"} {
		if o := follow(t, g, NoEviction()); !o.stopped || !strings.Contains(s.send("CONFIG GET maxmemory-policy"), "volatile-ttl") {
			t.Error("a full cache would now refuse each write,", when, "its count of evictions was reset")
		}
		s.send("CONFIG RESETSTAT")
	}
}

func TestMoveTheLocks(t *testing.T) {
	const ttl = 200 * time.Millisecond
	cache, own := newGroup(t, 0, 0).servers[0], newServer(t, "")
	cache.send(fmt.Sprint("SET lock first PX ", ttl.Milliseconds()))
	time.Sleep(ttl + time.Millisecond)
	commands := quotedIn(NoEviction().Steps[0].Words)
	own.send(commands[1] + " token " + cache.send(commands[0]+" token"))
	if held, token := cache.send("EXISTS lock"), own.send("INCR token"); held != "0" || token != "4712" {
		t.Errorf("the cache has %s locks, and the next token is %s", held, token)
	}
}

func (g *group) awaitNewMaster(t *testing.T) (master *server) {
	until(t, "a replica is the master", func() bool {
		i := slices.IndexFunc(g.servers[1:], func(s *server) bool {
			role, _ := s.ask("ROLE") // a Sentinel closes all connections when it changes the role
			return strings.HasPrefix(role, "master")
		})
		master = g.servers[1+max(i, 0)]
		return i >= 0
	})
	return master
}

// One client keeps its connection to the old master, and asks as soon as it can after the failover has begun.
func TestHandover(t *testing.T) {
	withAndWithout(t, []Remedy{Handover()}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 2, 3)
		old := g.servers[0]
		lostOn, stays := old.writes(), old.connect()
		defer stays.Close()
		held := takes(t, stays, "held", 0)
		granted := make(chan bool, 1)
		go func() {
			for ctx := t.Context(); ctx.Err() == nil; time.Sleep(time.Millisecond) {
				if strings.Contains(g.servers[1].Info(ctx, "replication").Val()+g.servers[2].Info(ctx, "replication").Val(), "role:master") {
					break
				}
			}
			granted <- takes(t, stays, "lock", 0)
		}()
		if steps == nil {
			g.sentinels[0].send("SENTINEL FAILOVER locks")
		}
		follow(t, g, steps...)
		master := g.awaitNewMaster(t)
		twice := <-granted && takes(t, master.Client, "lock", 0)
		if steps != nil {
			expectNoLoss(t, steps, lostOn(master))
			until(t, "the old master has caught up", func() bool { return takes(t, master.Client, "later", 2) })
		}
		return twice || held && takes(t, master.Client, "held", 0)
	})
}

// A replica has become the master, while the old master still has the other replica, as after a split.
func TestWait(t *testing.T) {
	withAndWithout(t, []Remedy{Wait(2, 2)}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 2, 0)
		old, wait, least := g.servers[0], []any{"WAIT", 1, 0}, 1
		lostOn := old.writes()
		if o := follow(t, g, steps...); steps != nil {
			wait = nil
			for word := range strings.FieldsSeq(quotedIn(o.inClient[0])[0]) {
				wait = append(wait, word)
			}
			if _, err := fmt.Sscanf(o.inClient[1], "If the reply is below %d", &least); err != nil {
				t.Fatal(err)
			}
		}
		expectNoLoss(t, steps, lostOn(old))
		until(t, "the client gets a lock", func() bool { return takesWith(t, old.Client, "held", wait, least) })
		g.servers[1].send("REPLICAOF NO ONE")
		if steps != nil && takes(t, g.servers[1].Client, "held", 0) {
			t.Error("the new master lacks a confirmed lock")
		}
		return takesWith(t, old.Client, "lock", wait, least) && takes(t, g.servers[1].Client, "lock", 0)
	})
}

// The master hears nothing from its replicas. It must refuse the lock before the Sentinels can replace it.
func TestMinReplicasAndDownAfter(t *testing.T) {
	const downAfter = 3
	withAndWithout(t, []Remedy{DownAfter(downAfter * time.Second), MinReplicas(1, 2)}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 2, 3)
		master := g.servers[0]
		lostOn := master.writes()
		follow(t, g, steps...)
		expectNoLoss(t, steps, lostOn(master))
		for _, s := range g.sentinels {
			if steps != nil && !slices.Contains(s.lines(), "sentinel down-after-milliseconds locks 3000") {
				t.Errorf("a Sentinel has not saved its setting: %q", s.lines())
			}
		}
		for _, replica := range g.servers[1:] {
			if err := replica.process.Process.Signal(syscall.SIGSTOP); err != nil {
				t.Fatal(err)
			}
		}
		isShort := func(line string) bool {
			_, text, found := strings.Cut(line, ",lag=")
			lag := 0
			_, _ = fmt.Sscan(text, &lag)
			return found && lag <= downAfter
		}
		until(t, "down-after has passed", func() bool {
			return !slices.ContainsFunc(strings.Split(master.send("INFO replication"), "\n"), isShort)
		})
		return takes(t, master.Client, "lock", 0)
	})
}

func TestMinReplicasStopsWithFewerReplicas(t *testing.T) {
	g := newGroup(t, 1, 0)
	if o := follow(t, g, MinReplicas(2, 2)); !o.stopped || !takes(t, g.servers[0].Client, "lock", 0) {
		t.Error("the master now refuses each write")
	}
}

// mutexOn returns a mutex of redsync whose options the steps have changed.
func mutexOn(t *testing.T, g *group, c *redis.Client, steps []Remedy, options map[string]redsync.Option) *redsync.Mutex {
	for _, words := range follow(t, g, steps...).inClient {
		name := quotedIn(words)[0]
		switch {
		case strings.Contains(words, "remove `") && options[name] != nil:
			delete(options, name)
		case strings.Contains(words, "create each mutex with") && name == "redsync.WithTries(1)":
			options[name] = redsync.WithTries(1)
		default:
			t.Fatalf("the programmer does not understand: %s", words)
		}
	}
	chosen := []redsync.Option{redsync.WithExpiry(time.Hour)}
	for _, o := range options {
		chosen = append(chosen, o)
	}
	return redsync.New(goredis.NewPool(c)).NewMutex("lock", chosen...)
}

// The release after a refused try is held back until the client has the lock.
func TestOneTry(t *testing.T) {
	withAndWithout(t, []Remedy{OneTry()}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 0, 0)
		s := g.servers[0]
		var late []any
		client := redistest.Between(t, "127.0.0.1:"+s.port, func(ctx context.Context, cmd redis.Cmder, next redis.ProcessHook) error {
			if cmd.Name() != "eval" || late != nil {
				return next(ctx, cmd)
			}
			late = cmd.Args()
			return s.Del(ctx, "lock").Err() // the earlier holder has finished
		})
		takes(t, s.Client, "lock", 0)
		mutex := mutexOn(t, g, client, steps, map[string]redsync.Option{
			"redsync.WithGenValueFunc": redsync.WithGenValueFunc(func() (string, error) { return "the name of the host", nil }),
		})
		until(t, "the client has the lock", func() bool { return mutex.Lock() == nil })
		if err := s.Do(t.Context(), late...).Err(); err != nil {
			t.Fatal(err)
		}
		return takes(t, s.Client, "lock", 0)
	})
}

// The server has lost the lock, and a rival has had it meanwhile.
func TestNoSetOnExtend(t *testing.T) {
	withAndWithout(t, []Remedy{NoSetOnExtend()}, func(t *testing.T, steps []Remedy) bool {
		g := newGroup(t, 0, 0)
		s := g.servers[0]
		mutex := mutexOn(t, g, s.Client, steps, map[string]redsync.Option{"redsync.WithSetNXOnExtend()": redsync.WithSetNXOnExtend()})
		if err := mutex.Lock(); err != nil {
			t.Fatal(err)
		}
		s.send("DEL lock")
		stillHolds, _ := mutex.Extend()
		return stillHolds
	})
}

func TestTheRunsGetWhatTheStepsSay(t *testing.T) {
	got := Settings([]Remedy{NoEviction(), SyncEachWrite(), RestartDelay(2 * time.Second), DownAfter(3 * time.Second), MinReplicas(1, 2), Wait(2, 2), Handover()})
	const want = "maxmemory-policy=noeviction appendfsync=always no-appendfsync-on-rewrite=no appendonly=yes restart_delay=3s down-after-milliseconds=3000 " +
		"min-replicas-max-lag=1 min-replicas-to-write=1 wait=2 wait_checked=true wait_on_extend=true pause_writes=true"
	if strings.Join(got, " ") != want {
		t.Error(got)
	}
}
