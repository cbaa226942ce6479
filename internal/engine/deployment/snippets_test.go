package deployment_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// This file runs each snippet as it is printed, on its oldest version and on newer ones, against stock servers. It shows
// that the snippet cures its trouble. matrix_test.go gives the same programs all other faults.

const password, key = "secret", "lock"

// Promise: each snippet survives a stall and a failover as it is printed, on the client's oldest and newest version, and
// an INCR of the application counts once.
func TestEachSnippetSurvivesAStallAndAFailover(t *testing.T) {
	testtier.In(t, testtier.Languages)
	installer := newInstaller(resultsDir(t))
	for _, s := range subjects(t) {
		if s.isVariant {
			continue
		}
		for _, cure := range s.cures {
			t.Run(s.template+" "+cure.Against+" "+s.version, func(t *testing.T) {
				t.Parallel()
				b, err := installer.command(t.Context(), s.client)
				must(t, err)
				if cure.Against == deployment.LostMinority {
					onIndependentServers(t, b)
					return
				}
				newPair(t, cure.Against).test(t, b, cure.Caveats)
				if cure.Against == deployment.LostShard { // a dead process refuses connections, and clients treat that differently
					killed := newPair(t, cure.Against)
					killed.isKilled = true
					killed.test(t, b, cure.Caveats)
				}
			})
		}
	}
}

func startWithPassword(t *testing.T, config string) *redistest.Stock {
	s := redistest.StartStock(t, "masterauth "+password+"\nrepl-diskless-sync-delay 0\n"+config)
	must(t, s.ConfigSet(t.Context(), "requirepass", password).Err())
	logIn(t, s)
	return s
}

func logIn(t *testing.T, s *redistest.Stock) {
	must(t, s.Close())
	s.Client = redis.NewClient(&redis.Options{Addr: s.Addr, Password: password})
}

func onIndependentServers(t *testing.T, b command) {
	var servers []*redistest.Stock
	var addresses []string
	for range 3 {
		s := startWithPassword(t, "")
		servers, addresses = append(servers, s), append(addresses, s.Addr)
	}
	lock := host.Request{Op: host.OpAcquire, Lock: key, WaitMS: 60_000}
	got := b.start(t, host.Init{Nodes: addresses, Password: "wrong", TTLMS: 20_000}).do(lock)
	if got.OK || strings.Contains(got.Error.Text, context.DeadlineExceeded.Error()) {
		t.Errorf("with a wrong password, Lock has not failed at once: %v", got.Error)
	}
	w := b.start(t, host.Init{Nodes: addresses, Password: password, TTLMS: 20_000})
	servers[0].Stopped(t, func() {
		if got := w.do(lock); !got.OK {
			t.Errorf("beside a hung server: %v", got.Error)
		}
	})
}

// pair is a primary and its replica, under three Sentinels, in a cluster, or behind one address.
type pair struct {
	against          string
	primary, replica *redistest.Stock
	watchers         []*redistest.Stock // the Sentinels, or all nodes of the cluster
	isKilled         bool               // the primary dies instead of hanging
	init             host.Init
	hasMoved         atomic.Bool
}

func newPair(t *testing.T, against string) *pair {
	p := &pair{against: against, isKilled: against == deployment.StaleMaster}
	p.init = host.Init{Password: password, TTLMS: float64(time.Hour.Milliseconds()), Options: map[string]any{"application": true}}
	if against == deployment.LostShard {
		p.startCluster(t)
	} else {
		p.primary = startWithPassword(t, "")
		p.replica = startWithPassword(t, fmt.Sprint("replicaof 127.0.0.1 ", p.primary.Port))
	}
	stalltest.Until(t, "the replica follows", func() bool { return strings.Contains(p.primary.Info(t.Context()).Val(), "state=online") })
	switch against {
	case deployment.LostMaster, deployment.StaleMaster:
		p.startSentinels(t)
	case deployment.Demoted, deployment.Silent:
		p.init.Nodes = []string{p.listen(t)}
	}
	return p
}

func (p *pair) startSentinels(t *testing.T) {
	const config = "sentinel monitor m 127.0.0.1 %d 2\nsentinel auth-pass m %s\nsentinel down-after-milliseconds m 600000\nsentinel failover-timeout m 5000"
	group := &host.SentinelInit{Master: "m", Addresses: map[string]string{}}
	p.init.Nodes, p.init.Sentinel = []string{p.primary.Addr, p.replica.Addr}, group
	for range 3 {
		s := redistest.StartStock(t, fmt.Sprintf(config, p.primary.Port, password), "--sentinel")
		must(t, s.Do(t.Context(), "SENTINEL", "CONFIG", "SET", "sentinel-pass", password).Err())
		must(t, s.Do(t.Context(), "ACL", "SETUSER", "default", ">"+password).Err())
		logIn(t, s)
		p.watchers, group.Sentinels = append(p.watchers, s), append(group.Sentinels, s.Addr)
	}
	for _, s := range p.watchers {
		stalltest.Until(t, "a Sentinel knows the group", func() bool { return strings.Contains(s.Info(t.Context()).Val(), "slaves=1,sentinels=3") })
	}
}

// listen returns an address that leads each new connection to the current primary.
func (p *pair) listen(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	pass := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from)
	}
	go func() {
		for client, err := l.Accept(); err == nil; client, err = l.Accept() {
			target := p.primary
			if p.hasMoved.Load() {
				target = p.replica
			}
			if server, err := net.Dial("tcp", target.Addr); err == nil {
				go pass(client, server)
				go pass(server, client)
			}
		}
	}()
	return l.Addr().String()
}

func (p *pair) test(t *testing.T, b command, caveats []string) {
	w := b.start(t, p.init)
	works(w, "first", p.primary)
	p.stall(t, w, caveats)
	works(w, "after-the-stall", p.primary)
	stalltest.Until(t, "the application's INCR has run", func() bool { return p.primary.Value(t, "counter") != "" })
	stalltest.Until(t, "the replica has all writes", func() bool {
		return p.replica.Value(t, "counter") != "" && p.replica.Exists(t.Context(), key).Val() == 0
	})
	p.failOver(t, func() { works(w, "after-the-failover", p.replica) })
	if n := p.replica.Value(t, "counter"); n != "1" {
		t.Errorf("one INCR of the application has counted %s", n)
	}
}

// works asks until the worker has had the lock. No other worker exists, so a refusal is by its own key.
func works(w *worker, name string, on *redistest.Stock) {
	t := w.t
	t.Helper()
	stalltest.Until(t, name+": the worker gets and releases the lock", func() bool {
		got := w.do(acquire(key))
		if isRefusal(got) || got.OK && on.Exists(t.Context(), key).Val() == 0 {
			t.Fatalf("%s: the acquire has returned %v, and the lock has %q", name, got.Error, on.Get(t.Context(), key).Val())
		}
		return got.OK && w.release(got)
	})
	if on.Exists(t.Context(), key).Val() != 0 {
		t.Fatalf("%s: the lock outlives its release", name)
	}
}

// stall stops the primary for longer than any timeout of a snippet, while an acquire and an INCR are under way.
func (p *pair) stall(t *testing.T, w *worker, caveats []string) {
	p.primary.Stopped(t, func() {
		w.do(acquire("application"))
		w.send(acquire(key))
		time.Sleep(7 * time.Second)
		if slices.Contains(caveats, deployment.AfterTimeout) {
			stalltest.Until(t, "the acquire times out", func() bool { return len(w.replies) > 0 })
		}
	})
	switch got := w.reply(); {
	case got.OK:
		w.release(got)
	case isRefusal(got) && !slices.Contains(caveats, deployment.AfterResend):
		t.Fatal("the client has repeated the acquire, and the advice does not say that its own key can refuse it")
	}
}

func (p *pair) failOver(t *testing.T, during func()) {
	if p.watchers == nil {
		p.moveAddress(t, during)
		return
	}
	if p.isKilled {
		p.primary.Kill()
		// The client must meet the dead master before the failover, and for longer than its retries last.
		var later sync.WaitGroup
		defer later.Wait()
		later.Go(func() {
			time.Sleep(20 * time.Second)
			p.shortenTimeout(t)
		})
		during()
		return
	}
	p.shortenTimeout(t)
	if p.against == deployment.LostShard {
		p.primary.Stopped(t, during)
		return
	}
	p.primary.Stopped(t, func() { p.watchers[0].Stopped(t, during) })
}

// shortenTimeout allows a failover. Until then, not even the stall starts one.
func (p *pair) shortenTimeout(t *testing.T) {
	command := []any{"SENTINEL", "SET", "m", "down-after-milliseconds", 3000}
	if p.against == deployment.LostShard {
		command = []any{"CONFIG", "SET", "cluster-node-timeout", 3000}
	}
	for _, s := range p.watchers {
		if s == p.primary {
			continue
		}
		if err := s.Do(t.Context(), command...).Err(); err != nil {
			t.Error(err)
		}
	}
}

func (p *pair) moveAddress(t *testing.T, during func()) {
	must(t, p.replica.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())
	p.hasMoved.Store(true)
	if p.against == deployment.Silent {
		p.primary.Stopped(t, during)
		return
	}
	must(t, p.primary.Do(t.Context(), "REPLICAOF", "127.0.0.1", p.replica.Port).Err())
	during()
}
