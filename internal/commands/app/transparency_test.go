package app

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// moreCommands adds modes of a connection, and scripts on each type of key, to randomCommands.
func moreCommands(r *rand.Rand) []string {
	forms := strings.Split(`SUBSCRIBE wake;PSUBSCRIBE w*;UNSUBSCRIBE;PUNSUBSCRIBE;PUBLISH wake x;PING;MULTI;EXEC;CLIENT REPLY SKIP;CLIENT REPLY ON;`+
		`CLIENT TRACKING ON;CLIENT TRACKING ON OPTIN;CLIENT CACHING YES;GET key:1;SCRIPT LOAD return;WAIT 0 0;BLPOP list 0.01;`+
		`EVAL "redis.call('del', KEYS[1]) redis.call('publish', 'wake', 'x') return 1" 1 key:1;`+
		`EVAL "return redis.call('hset', KEYS[1], 'f', 2)" 1 hash;EVAL "return redis.call('hlen', KEYS[1])" 1 large;`+
		`EVAL "return redis.call('lpop', KEYS[1])" 1 list;EVAL "return redis.call('sadd', KEYS[1], 'b')" 2 set string;`+
		`EVAL "return redis.call('zincrby', KEYS[1], 1, 'a')" 1 zset;EVAL "return redis.call('xadd', KEYS[1], '2-1', 'a', 1)" 1 stream;`+
		`EVAL "return redis.call('get', KEYS[1])" 1 hash;`+releaseLine+"key:9 owner-123456", ";")
	commands := randomCommands(r)
	for i := range commands {
		if r.IntN(2) == 0 {
			commands[i] = forms[r.IntN(len(forms))]
		}
	}
	if r.IntN(2) == 0 {
		commands[0] = "HELLO 3"
	}
	return commands
}

var fillKeys = []string{
	"FLUSHALL", "SET string a", "HSET hash f 1", "RPUSH list a b", "SADD set a", "ZADD zset 1 a", "XADD stream 1-1 a 1", "SET key:9 owner-123456 EX 9000",
	`EVAL "for i = 1, 1000 do redis.call('hset', 'large', i, i) end" 0`,
}

// talkInParts is talk, but cuts the commands at random places.
func talkInParts(t *testing.T, addr string, r *rand.Rand, commands []string) string {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	parts := slices.Chunk([]byte(strings.Join(commands, "\r\n")+"\r\nQUIT\r\n"), 1+r.IntN(400))
	go func() {
		for part := range parts {
			if _, err := conn.Write(part); err != nil {
				return
			}
		}
	}()
	replies, err := io.ReadAll(conn)
	if err != nil {
		t.Fatalf("%s: %q: %v after %q", addr, commands, err, replies)
	}
	return clientID.ReplaceAllString(string(replies), "id")
}

var clientID = regexp.MustCompile(`id\r\n:\d+`)

// Through watch, a client gets the replies that it would get directly, and leaves the same data.
func TestWatchIsTransparent(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	const narrow = "ACL SETUSER narrow on >pw ~key:* &* +@connection +command +set +del +get +eval +@pubsub"
	for name, c := range map[string]struct{ enter, leave, login, user string }{
		"plain":              {},
		"full memory":        {enter: "CONFIG SET maxmemory 1", leave: "CONFIG SET maxmemory 0"},
		"read-only replica":  {enter: "REPLICAOF MASTER", leave: "REPLICAOF NO ONE"},
		"client, few rights": {login: "AUTH narrow pw"},
		"watch, few rights":  {user: "narrow:pw@"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := redistest.Start(t)
			talk(t, server.Addr, narrow)
			silent, err := net.Listen("tcp", "127.0.0.1:0") // a master that never sends data
			if err != nil {
				t.Fatal(err)
			}
			defer silent.Close()
			enter := strings.Replace(c.enter, "MASTER", strings.Replace(silent.Addr().String(), ":", " ", 1), 1)
			w := openWatcher(t, "redis://"+c.user+server.Addr, Names{}, 50*time.Millisecond)
			for seed := range uint64(100) {
				r := rand.New(rand.NewPCG(seed, 1))
				commands := append([]string{c.login}, moreCommands(r)...)
				outcome := func(addr string) string {
					talk(t, server.Addr, append(slices.Clip(fillKeys), enter)...)
					replies := talkInParts(t, addr, r, commands)
					talk(t, server.Addr, c.leave)
					return replies + content(t, server.Addr, "[^l]*") // the order in a large hash is random
				}
				if want, got := outcome(server.Addr), outcome(w.redis[0].addr); got != want {
					t.Fatalf("seed %d: %q\ngot  %q\nwant %q", seed, commands, got, want)
				}
			}
		})
	}
}

// fillLarge creates a key of each type with n members, and returns a script that changes each.
func fillLarge(t testing.TB, server *redistest.Server, n int) map[string]string {
	const fill = `for i = ARGV[1], ARGV[2] do redis.call('hset', 'hash', i, i) redis.call('rpush', 'list', i) redis.call('sadd', 'set', i)
		redis.call('zadd', 'zset', i, i) redis.call('append', 'string', 'member') end return 1`
	for from := 0; from < n; from += 10_000 {
		if err := server.Eval(t.Context(), fill, nil, from, min(from+10_000, n)-1).Err(); err != nil {
			t.Fatal(err)
		}
	}
	scripts := map[string]string{"hash": "hset', KEYS[1], 1", "list": "lset', KEYS[1], 0", "set": "sadd', KEYS[1]", "zset": "zadd', KEYS[1], 1", "string": "setrange', KEYS[1], 0"}
	for key, call := range scripts {
		scripts[key] = "redis.call('" + call + ", ARGV[1]) return 1"
	}
	return scripts
}

// Neither watch nor app lets the server read a large key.
func TestLargeKeysAreNotRead(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	scripts := fillLarge(t, server, 20_000)
	for _, addr := range []string{openWatcher(t, server.Addr, Names{}, time.Hour).redis[0].addr, redisLab(t, server.Addr).redis[0].addr} {
		server.ConfigResetStat(t.Context())
		for key, script := range scripts {
			if got := talk(t, addr, fmt.Sprintf("EVAL %q 1 %s 7", script, key), "EXPIRE "+key+" 9000"); !strings.HasPrefix(got, ":1\r\n:1\r\n") {
				t.Errorf("%s: %q", key, got)
			}
		}
		stats := server.Info(t.Context(), "commandstats").Val()
		if read := regexp.MustCompile(`cmdstat_(get|hgetall|hkeys|lrange|smembers|zrange|dump|memory\S*):`).FindAllString(stats, -1); read != nil || !strings.Contains(stats, "cmdstat_hlen") {
			t.Errorf("the server ran %q:\n%s", read, stats)
		}
	}
}

// A server may lack the command that tells the size of a key, or deny it. watch then reads only hashes
// and sorted sets in a compact encoding, and says what it has missed.
func TestKeysOfUnknownSizeAreNotRead(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ removed, rights, want string }{
		"no MEMORY":        {removed: "MEMORY", want: "a has 1 hold"},
		"MEMORY denied":    {rights: "-memory", want: "a has 1 hold"},
		"OBJECT is denied": {removed: "MEMORY", rights: "-object", want: "does not tell the size"},
	} {
		t.Run(name, func(t *testing.T) {
			var options []string
			if c.removed != "" {
				options = []string{"--rename-command", c.removed, ""}
			}
			server, fat := redistest.Start(t, options...), strings.Repeat("x", 1<<20)
			talk(t, server.Addr, "ACL SETUSER watcher on >pw ~* +@all "+c.rights)
			for _, fill := range [][]any{{"RPUSH", "list", fat}, {"SADD", "set", fat}, {"ZADD", "zset", 1, fat}, {"HSET", "hash", fat, 1}} {
				if err := server.Do(t.Context(), fill...).Err(); err != nil {
					t.Fatal(err)
				}
			}
			w := openWatcher(t, "redis://watcher:pw@"+server.Addr, Names{}, time.Hour)
			server.ConfigResetStat(t.Context()) // on a newer server, watch first tries its scripts on a key that does not exist
			for _, key := range []string{"list", "set", "zset", "hash"} {
				talk(t, w.redis[0].addr, `EVAL "return redis.call('exists', KEYS[1])" 1 `+key)
			}
			stats := server.Info(t.Context(), "commandstats").Val()
			if read := regexp.MustCompile(`cmdstat_(hgetall|hkeys|lrange|smembers|zrange):`).FindAllString(stats, -1); read != nil || !strings.Contains(stats, "cmdstat_llen") {
				t.Errorf("the server ran %q:\n%s", read, stats)
			}
			talk(t, w.redis[0].addr, fmt.Sprintf("EVAL %q 1 a owner-123456 60000", takeHash))
			talk(t, w.redis[0].addr, fmt.Sprintf("EVAL %q 2 a mark owner-123456", freeHash))
			var out bytes.Buffer
			if show(&out, 0, w.Document().Blocks...); !strings.Contains(out.String(), c.want) {
				t.Errorf("want %q:\n%s", c.want, &out)
			}
		})
	}
}

// BenchmarkLargeKey reports the time of a script on keys with 1,000,000 members, as a multiple of its
// time on keys with 10.
func BenchmarkLargeKey(b *testing.B) {
	sizes, calls := [2]int{10, 1_000_000}, 15 // a faster script would get no more looks of watch
	servers := [2]*redistest.Server{redistest.Start(b), redistest.Start(b)}
	fillLarge(b, servers[0], sizes[0])
	scripts := fillLarge(b, servers[1], sizes[1])
	for name, open := range map[string]func(*testing.B, string) string{
		"watch": func(b *testing.B, addr string) string { return openWatcher(b, addr, Names{}, time.Hour).redis[0].addr },
		"app":   func(b *testing.B, addr string) string { return redisLab(b, addr).redis[0].addr },
	} {
		b.Run(name, func(b *testing.B) {
			for key, script := range scripts {
				var median [2]time.Duration
				for i, server := range servers {
					c := redis.NewClient(&redis.Options{Addr: open(b, server.Addr)})
					var times []time.Duration
					for range calls {
						start := time.Now()
						if err := c.Eval(b.Context(), script, []string{key}, 7).Err(); err != nil {
							b.Fatal(err)
						}
						times = append(times, time.Since(start))
					}
					c.Close()
					slices.Sort(times)
					median[i] = times[calls/2]
				}
				b.ReportMetric(float64(median[1])/float64(median[0]), key)
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// A reentrant lock in a hash. Its release also leaves a mark with a TTL.
const (
	takeHash = `if redis.call('exists', KEYS[1]) == 1 and redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
		redis.call('hincrby', KEYS[1], ARGV[1], 1) redis.call('pexpire', KEYS[1], ARGV[2]) return 1`
	renewHash = `return redis.call('hexists', KEYS[1], ARGV[1]) == 1 and redis.call('pexpire', KEYS[1], ARGV[2]) or 0`
	freeHash  = `if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then return 0 end
		redis.call('del', KEYS[1]) redis.call('set', KEYS[2], 1, 'px', 9000) return 1`
)

// The looks of watch are not atomic, but it counts each hold of clients that fight for a lock.
func TestWatchUnderContention(t *testing.T) {
	t.Parallel()
	type call func(c *redis.Client, me string) error
	script := func(text string, keys int) call {
		return func(c *redis.Client, me string) error {
			n, err := c.Eval(t.Context(), text, []string{"a", "mark:" + me}[:keys], me, 600_000).Int()
			if err == nil && n == 0 {
				return redis.Nil
			}
			return err
		}
	}
	set := func(value string) call {
		return func(c *redis.Client, me string) error {
			return c.Do(t.Context(), "SET", "a", strings.ReplaceAll(value, "%", me), "NX", "EX", 600).Err()
		}
	}
	blind := func(c *redis.Client, _ string) error {
		return c.Eval(t.Context(), `return redis.call('del', KEYS[1])`, []string{"a"}).Err()
	}
	for name, c := range map[string]struct {
		take, free call
		deleted    bool
	}{
		"SET and script": {take: set("%"), free: script(release, 1)},
		"scripts":        {take: script(takeHash, 1), free: script(freeHash, 2)},
		"same value":     {take: set("1"), free: func(c *redis.Client, _ string) error { return c.Del(t.Context(), "a").Err() }, deleted: true},
		"blind script":   {take: set("%"), free: blind, deleted: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := openWatcher(t, redistest.Start(t).Addr, Names{}, time.Hour)
			client := redis.NewClient(&redis.Options{Addr: w.redis[0].addr, PoolSize: 8, ReadTimeout: time.Minute})
			defer client.Close()
			var taken atomic.Int64
			var wg sync.WaitGroup
			work := func(me string) {
				if c.take(client, me) == nil {
					taken.Add(1)
					if err := c.free(client, me); err != nil {
						t.Error(err)
					}
				}
			}
			work("first owner")
			for i := range 8 {
				wg.Go(func() {
					for range 100 {
						work(fmt.Sprint("owner number ", i))
					}
				})
			}
			wg.Wait()
			var out bytes.Buffer
			show(&out, 0, w.Document().Blocks...)
			locks, n := w.Locks(), int(taken.Load())
			if len(locks) != 1 || strings.Contains(out.String(), "mark:") {
				t.Fatal(&out)
			}
			u := locks[0].Use
			if u.Holds != n || u.Late+u.NeverReleased > 0 || (u.Deleted == n) != c.deleted || u.Lease != 600*time.Second {
				t.Errorf("%d holds:\n%s", n, &out)
			}
		})
	}
}

// If watch cannot know what a command did, it says so, and accuses nobody.
func TestWatchAdmitsGaps(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	talk(t, server.Addr, "ACL SETUSER blind on >pw ~* +@connection +command")
	const take, free = "SET a:1 owner-123456 NX PX 60000", releaseLine + "a:1 owner-123456"
	renew := fmt.Sprintf("EVAL %q 1 a:1 owner-123456 60000", renewHash)
	for name, c := range map[string]struct {
		user, earlier, want string
		commands            []string
	}{
		"no rights":  {user: "blind:pw@", commands: []string{take, free}, want: "no lock was used\n\nThe result lacks 1 command on possible locks, because the user in --redis may not read them"},
		"no replies": {commands: []string{take, "CLIENT REPLY SKIP\r\n" + free}, want: "no lock was used\n\nThe result lacks 1 command on possible locks, because a connection"},
		"older lock": {earlier: "HSET a:1 owner-123456 1", commands: []string{renew, renew}, want: "no lock was used\n"},
	} {
		t.Run(name, func(t *testing.T) {
			talk(t, server.Addr, "FLUSHALL", c.earlier)
			w := openWatcher(t, "redis://"+c.user+server.Addr, Names{}, time.Hour)
			for _, command := range c.commands {
				talk(t, w.redis[0].addr, command)
			}
			var out bytes.Buffer
			if show(&out, 0, w.Document().Blocks...); !strings.HasPrefix(out.String(), "\n"+c.want) {
				t.Errorf("got:\n%s\nwant:\n%s", &out, c.want)
			}
		})
	}
}

func TestWatchSeesNoRivalInReentry(t *testing.T) {
	t.Parallel()
	w := openWatcher(t, redistest.Start(t).Addr, Names{}, time.Hour)
	for i := range 20 {
		take := fmt.Sprintf("EVAL %q 1 a owner-123456 60000", takeHash)
		talk(t, w.redis[0].addr, take)
		talk(t, w.redis[0].addr, take, strings.Repeat("DEL mark:0", i/19))
		talk(t, w.redis[0].addr, fmt.Sprintf("EVAL %q 2 a mark:%d owner-123456", freeHash, i))
	}
	if locks := w.Locks(); len(locks) != 1 || locks[0].Use.Holds != 20 || locks[0].Use.Refused > 0 || len(locks[0].Guards) > 0 {
		t.Errorf("%+v", locks)
	}
}
