package app

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// redisLab returns a lab for an application that uses only Redis.
func redisLab(t testing.TB, servers ...string) *Lab {
	t.Helper()
	lab := &Lab{}
	lab.current.Store(newObserver(nil, 1, nil))
	t.Cleanup(lab.Close)
	if err := lab.openRedis(t.Context(), Servers{Redis: servers}); err != nil {
		t.Fatal(err)
	}
	if err := lab.watch(t.Context()); err != nil {
		t.Fatal(err)
	}
	lab.current.Store(newObserver(lab.commands, lab.quorum(), nil))
	return lab
}

// The record contains each lock, whatever client and command acquired it.
func TestLocksAreSeen(t *testing.T) {
	for _, test := range []struct {
		name, commands string
		want           []string // key, owner, lease, end
	}{
		{"plain", "SET a me NX PX 9000; SET a you NX; DEL a", []string{"a me 9s deleted"}},
		{"old", "SETNX a me; SETNX a you; PEXPIRE a 9000; DEL a", []string{"a me 9s deleted"}},
		{"options", "SET a me EX 9 NX; FLUSHDB; SET a you NX KEEPTTL", []string{"a me 9s removed by somebody else", "a you 0s never released"}},
		{"other databases", "SET a me NX; SELECT 99; SELECT 2; SET a you NX; FLUSHDB; RESET; DEL a", []string{"a me 0s deleted", "db2:a you 0s removed by somebody else"}},
		{"RESP 3", "HELLO 3; SUBSCRIBE news; SET a me NX; DEL a", []string{"a me 0s deleted"}},
		{"transaction", "MULTI; SET a me NX; EXEC; WATCH a; MULTI; DEL a; EXEC", []string{"a me 0s released"}},
		{"other database in a transaction", "MULTI; SELECT 2; SET a me NX; EXEC; DEL a; SELECT 0; SET a you NX", []string{"db2:a me 0s deleted", "a you 0s never released"}},
		{"replies off", "CLIENT REPLY OFF; SET a me NX; CLIENT REPLY ON; DEL a", []string{"a me 0s deleted"}},
		{"undeclared key", "SET a me NX; EVAL return(redis.call('del',ARGV[1])) 0 a", []string{"a me 0s deleted"}},
		{"by hand", `SET "a \x62" 'it\'s me' NX; DEL "a b"`, []string{"a b it's me 0s deleted"}},
		{"lower case", "set a me nx ex 9; del a", []string{"a me 9s deleted"}},
		{"flush", "SET a me NX; SELECT 1; SET a you NX; FLUSHALL", []string{"a me 0s removed by somebody else", "db1:a you 0s removed by somebody else"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			lab := redisLab(t, redistest.Start(t).Addr)
			conn, err := net.Dial("tcp", lab.redis[0].addr)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			for command := range strings.SplitSeq(test.commands, "; ") {
				if test.name == "by hand" {
					fmt.Fprintf(conn, "%s\r\n", command)
				} else {
					conn.Write(resp.Encode(strings.Fields(command)...))
				}
			}
			fmt.Fprint(conn, "QUIT\r\n")
			if _, err := io.ReadAll(conn); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, h := range lab.current.Load().Holds {
				got = append(got, fmt.Sprint(h.Key, " ", h.Owner, " ", h.Lease.Round(time.Second), " ", h.End))
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("%q, want %q", got, test.want)
			}
		})
	}
}

// A Redlock on five servers is one lock. The application needs neither TLS nor another password.
func TestRedlock(t *testing.T) {
	narrow := redistest.Start(t)
	if err := narrow.Do(t.Context(), "ACL", "SETUSER", "user", "on", ">word", "~*", "&*", "+@all", "-info").Err(); err != nil {
		t.Fatal(err)
	}
	servers := []string{
		redistest.Start(t).Addr,
		"redis://:pw@" + redistest.Start(t, "--requirepass", "pw").Addr,
		"redis://user:word@" + narrow.Addr,
		"rediss://" + withTLS(t, redistest.Start(t).Addr) + "/0?ssl_cert_reqs=none",
		redistest.Start(t).Addr,
	}
	lab := redisLab(t, servers...)
	var pools []redsyncredis.Pool
	for _, f := range lab.redis {
		options, err := redis.ParseURL(f.local())
		if err != nil {
			t.Fatal(err)
		}
		c := redis.NewClient(options)
		defer c.Close()
		pools = append(pools, goredis.NewPool(c))
	}
	m := redsync.New(pools...).NewMutex("a", redsync.WithExpiry(time.Hour))
	if err := m.Lock(); err != nil {
		t.Fatal(err)
	}
	if _, err := m.Unlock(); err != nil {
		t.Fatal(err)
	}
	holds := lab.current.Load().Holds
	if len(holds) != 1 || holds[0].End != Released {
		t.Errorf("%+v", holds)
	}
}

// A private server needs no password, even after a RESET. It listens at the address that the
// application expects.
func TestPrivateServers(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	m, err := local.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port := strings.TrimPrefix(free.Addr().String(), "127.0.0.1:")
	lab := &Lab{}
	defer lab.Close()
	lab.current.Store(newObserver(nil, 1, nil))
	s := Servers{Listen: []string{port, "0"}, Postgres: "not used"}
	if lab.private, err = s.startPrivate(t.Context(), m, false); err != nil {
		t.Fatal(err)
	}
	if err := lab.openRedis(t.Context(), s); err == nil || !strings.Contains(err.Error(), "cannot listen on 127.0.0.1:"+port) {
		t.Errorf("the port is taken: %v", err)
	}
	free.Close()
	if err := lab.openRedis(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	if err := lab.watch(t.Context()); err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, "SELECT 15\r\nRESET\r\nPING\r\nQUIT\r\n")
	if got, err := io.ReadAll(conn); string(got) != "+OK\r\n+RESET\r\n+PONG\r\n+OK\r\n" {
		t.Errorf("%q, %v", got, err)
	}
}

// withTLS starts a TLS proxy in front of a server without TLS, and returns its address.
func withTLS(t *testing.T, addr string) string {
	web := httptest.NewTLSServer(nil) // only for its certificate
	t.Cleanup(web.Close)
	l, err := tls.Listen("tcp", "127.0.0.1:0", web.TLS)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			near, err := l.Accept()
			if err != nil {
				return
			}
			if far, err := net.Dial("tcp", addr); err == nil {
				go outside.Splice(t.Context(), near, far)
			}
		}
	}()
	return l.Addr().String()
}

// Sentinels and cluster nodes are rejected if they know no master. A
// server is also rejected if the user may not run COMMAND.
func TestRefusedServers(t *testing.T) {
	plain := redistest.Start(t)
	for _, rights := range []string{"narrow on >pw ~* +@all -info", "blind on >pw ~* +@all -command"} {
		if err := plain.Do(t.Context(), slices.Collect(func(yield func(any) bool) {
			for w := range strings.FieldsSeq("ACL SETUSER " + rights) {
				yield(w)
			}
		})...).Err(); err != nil {
			t.Fatal(err)
		}
	}
	for name, test := range map[string]struct{ server, want string }{
		"sentinel":            {redistest.StartSentinel(t).Addr, "it is a sentinel"},
		"cluster":             {redistest.Start(t, "--cluster-enabled", "yes").Addr, "it is a cluster"},
		"password":            {redistest.Start(t, "--requirepass", "pw").Addr, "NOAUTH"},
		"wrong password":      {"redis://narrow:x@" + plain.Addr, "WRONGPASS"},
		"no INFO":             {"redis://narrow:pw@" + plain.Addr, ""},
		"no COMMAND":          {"redis://blind:pw@" + plain.Addr, "allow the user to run COMMAND"},
		"unknown certificate": {"rediss://" + withTLS(t, plain.Addr), "certificate"},
		"nobody":              {"127.0.0.1:1", "connection refused"},
	} {
		t.Run(name, func(t *testing.T) {
			lab := &Lab{}
			defer lab.Close()
			err := lab.openRedis(t.Context(), Servers{Redis: []string{test.server}})
			if err == nil {
				err = lab.watch(t.Context())
			}
			if test.want == "" && err != nil || test.want != "" && (err == nil || !strings.Contains(err.Error(), test.want)) {
				t.Errorf("%v, want %q", err, test.want)
			}
		})
	}
}

// BenchmarkForwarder compares the throughput through a forwarder with that of a direct connection,
// and of a plain TCP relay.
func BenchmarkForwarder(b *testing.B) {
	server := redistest.Start(b)
	forwarder := openWatcher(b, server.Addr, Names{}, time.Minute).redis[0].addr
	plain := plainRelay(b, server.Addr)
	release := redis.NewScript(`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0`)
	for _, bench := range []struct {
		name string
		do   func(c *redis.Client, key string) error
	}{
		{"get", func(c *redis.Client, key string) error { return c.Get(b.Context(), "stock:1").Err() }},
		{"set", func(c *redis.Client, key string) error { return c.Set(b.Context(), "stock:1", key, 0).Err() }},
		{"lock", func(c *redis.Client, key string) error {
			if err := c.SetNX(b.Context(), key, key, 1e10).Err(); err != nil {
				return err
			}
			return release.Run(b.Context(), c, []string{key}, key).Err()
		}},
	} {
		server.Set(b.Context(), "stock:1", 1, 0)
		for _, clients := range []int{1, 50} {
			b.Run(fmt.Sprintf("%s/%d", bench.name, clients), func(b *testing.B) {
				var rate [3]float64
				for range 3 { // alternate, so that a busy machine slows both down
					for i, addr := range []string{server.Addr, forwarder, plain} {
						rate[i] += throughput(b, addr, clients, bench.do)
					}
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(rate[0]/3, "direct/s")
				b.ReportMetric(rate[1]/3, "forwarder/s")
				b.ReportMetric(rate[1]/rate[0], "ratio")
				b.ReportMetric(rate[1]/rate[2], "of-relay")
			})
		}
	}
}

func plainRelay(b *testing.B, addr string) string {
	f, err := outside.Open("relay", outside.Server{Dial: func(context.Context) (net.Conn, error) { return net.Dial("tcp", addr) }}, "")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(f.Close)
	return f.Addr()
}

// throughput returns the number of calls in a second.
func throughput(b *testing.B, addr string, clients int, do func(*redis.Client, string) error) float64 {
	c := redis.NewClient(&redis.Options{Addr: addr, PoolSize: clients})
	defer c.Close()
	var wg sync.WaitGroup
	var calls atomic.Int64
	took := 300 * time.Millisecond
	start := time.Now()
	for i := range clients {
		wg.Go(func() {
			for key := fmt.Sprintf("lock:%d", i); time.Since(start) < took; calls.Add(1) {
				if err := do(c, key); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	return float64(calls.Load()) / time.Since(start).Seconds()
}

// BenchmarkDecide measures the work of the forwarder for each command.
func BenchmarkDecide(b *testing.B) {
	lab := redisLab(b, redistest.Start(b).Addr)
	for _, command := range []string{"GET stock:1", "SET stock:1 7", "SET lock:1 me NX"} {
		b.Run(command, func(b *testing.B) {
			b.ReportAllocs()
			words := bytes.Fields([]byte(command))
			var conn *redisConn
			for i := range b.N {
				if i%maxWrites == 0 {
					conn = &redisConn{observer: newObserver(lab.commands, 1, nil), lab: lab, front: lab.redis[0]}
				}
				if o := conn.decide(words); o.Done != nil {
					_, _ = o.Done(nil, nil, []byte("+OK\r\n"))
				}
			}
		})
	}
}

// The replies to two clients may reach the forwarder in a different order than the server sent them.
func TestOrder(t *testing.T) {
	t.Run("own value", func(t *testing.T) { contend(t, Released) })
	t.Run("same value", func(t *testing.T) { contend(t, Deleted) })
}

func contend(t *testing.T, end End) {
	lab := redisLab(t, redistest.Start(t).Addr)
	release := redis.NewScript(`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0`)
	var wg sync.WaitGroup
	var taken atomic.Int64
	for i := range 20 {
		wg.Go(func() {
			c := redis.NewClient(&redis.Options{Addr: lab.redis[0].addr})
			defer c.Close()
			for n := range 200 {
				me := fmt.Sprintf("client %d.%d", i, n)
				if end == Deleted {
					me = "taken"
				}
				if !c.SetNX(t.Context(), "a", me, time.Minute).Val() {
					continue
				}
				taken.Add(1)
				var err error
				if end == Deleted {
					err = c.Del(t.Context(), "a").Err()
				} else {
					err = release.Run(t.Context(), c, []string{"a"}, me).Err()
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	ends := map[End]int{}
	for _, h := range lab.current.Load().Holds {
		ends[h.End]++
	}
	if ends[end] != int(taken.Load()) || len(ends) != 1 {
		t.Errorf("%d locks ended as %v", taken.Load(), ends)
	}
}
