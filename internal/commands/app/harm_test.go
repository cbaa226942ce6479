package app

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

func openLab(t testing.TB, s Servers) *Lab {
	t.Helper()
	testtier.Needs(t, testtier.Redis)
	if s.Postgres == "" {
		testtier.Needs(t, testtier.Postgres)
	}
	m, err := machine()
	if err != nil {
		t.Fatal(err)
	}
	lab, err := Open(t.Context(), m, s)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(lab.Close)
	return lab
}

// labOn returns a lab for a Redis of the test. It starts no PostgreSQL: that address is never used.
func labOn(t testing.TB, addr string, names Names) *Lab {
	return openLab(t, Servers{Redis: []string{addr}, Postgres: addr, Names: names})
}

// talk sends commands in one go, and returns all replies.
func talk(t testing.TB, addr string, commands ...string) string {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	go func() {
		io.WriteString(conn, strings.Join(commands, "\r\n")+"\r\nQUIT\r\n")
		if len(commands) < 3 { // a Sentinel does not know QUIT
			conn.(*net.TCPConn).CloseWrite()
		}
	}()
	replies, err := io.ReadAll(conn)
	if err != nil {
		t.Fatal(err)
	}
	return string(replies)
}

// content lists the keys of two databases, with their values and their TTLs in hours.
func content(t *testing.T, addr, pattern string) string {
	list := `EVAL "local all = redis.call('keys', ARGV[1]) table.sort(all) for i, k in ipairs(all) do ` +
		`all[i] = k .. ' ' .. math.floor(redis.call('ttl', k) / 3600) .. ' ' .. redis.call('dump', k) end return all" 0 ` + pattern
	return talk(t, addr, list, "SELECT 1", list)
}

const releaseLine = `EVAL "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0" 1 `

func randomCommands(r *rand.Rand) (list []string) {
	forms := strings.Split(`SETNX @ %;SET @ % NX;SET @ % NX EX 5000;SET @ % NX GET;SET @ % XX EX 9000;SET @ %;MSETNX @ % z %;GET @;DEL @;GETDEL @;`+
		`UNLINK @ z;INCR @;EXPIRE @ 5000;PERSIST @;HSETNX @ f %;HSET @ f %;HDEL @ f;HGET @ f;ZADD @ 1 %;RPUSH @ %;RENAME @ z;SELECT 0;SELECT 1;SELECT 99;`+
		`MULTI;EXEC;EXEC;DISCARD;WATCH @;UNWATCH;WATCH;MULTI @;EXEC @;SETNX @;SET @ % NX EX;HSETNX @;EVAL;EVAL x 9 @;EVALSHA 00 1 @;DEL;NOTHING @;RESET;`+
		`EVAL "return redis.call('set', KEYS[1], ARGV[1], 'nx', 'ex', 5000)" 1 @ %;`+releaseLine+"@ %", ";")
	for range 30 {
		fill := strings.NewReplacer("@", fmt.Sprint("key:", r.IntN(3)), "%", []string{"1", "yes", "owner-123456"}[r.IntN(3)])
		list = append(list, fill.Replace(forms[r.IntN(len(forms))]))
	}
	return list
}

// Random commands give the same replies and the same keys directly, through watch, and in a quiet run.
func TestProxyChangesNothing(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	server := redistest.Start(t)
	watcher, err := OpenWatcher(t.Context(), Servers{Redis: []string{server.Addr}}, 50*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	defer watcher.Close()
	lab := labOn(t, server.Addr, Names{})
	for seed := range uint64(400) {
		commands := randomCommands(rand.New(rand.NewPCG(seed, 0)))
		outcome := func(replies string) string {
			defer server.FlushAll(t.Context())
			return replies + content(t, server.Addr, "*")
		}
		want := outcome(talk(t, server.Addr, commands...))
		if got := outcome(talk(t, watcher.redis[0].addr, commands...)); got != want {
			t.Fatalf("seed %d, watch: %q\ngot  %q\nwant %q", seed, commands, got, want)
		}
		if seed%10 > 0 {
			continue
		}
		r, err := lab.Run(t.Context(), sending(commands...), Quiet, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := outcome(r.Output); got != want {
			t.Fatalf("seed %d, quiet run: %q\ngot  %q\nwant %q", seed, commands, got, want)
		}
	}
}

// sending returns a command that does the same as talk.
func sending(commands ...string) Command {
	const script = `exec 3<>/dev/tcp/$REDIS_HOST/$REDIS_PORT; printf '%s\r\n' "$@" QUIT >&3; cat <&3; true`
	return Command{Args: append([]string{"bash", "-c", script, "bash"}, commands...)}
}

// Promise: app changes only its own keys, and the locks that it recognises or the user names.
// Marks, caches and data survive all experiments, even if their keys look like the key of the lock.
func TestExperimentsSpareData(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	commands := []string{
		"SET user:2 data", "SETNX mail:sent:7 yes", "SET seen:7 1 NX EX 5000", "SET user:3 mark NX EX 5000", "GET cache:7", "SET cache:7 value NX EX 5000",
		"SET tried:1 yes NX EX 600", "DEL tried:1", "SET tried:2 yes NX EX 600", // the first work failed, so its mark is taken back
		"HSET order:7 total 5", "HSETNX order:7 lock owner-123456", "SET user:1 owner-123456 NX PX 60000", "SET stock:7 1", releaseLine + "user:1 owner-123456",
		`EVAL "if redis.call('hget', KEYS[1], 'lock') == ARGV[1] then redis.call('hdel', KEYS[1], 'lock') end" 1 order:7 owner-123456`,
	}
	talk(t, server.Addr, commands...)
	want := content(t, server.Addr, "*")
	server.FlushAll(t.Context())
	command := Command{Args: []string{"sh", "-c", `echo "$0" | redis-cli -u "$REDIS_URL"; true`, strings.Join(commands, "\n")}}
	r, err := labOn(t, server.Addr, Names{}).Do(t.Context(), Series{Command: command, Quiet: 2, Faults: Faults}, io.Discard)
	if err != nil || len(r.Locks) != 2 {
		t.Fatalf("%+v, %v", r, err)
	}
	if got := content(t, server.Addr, "*"); got != want {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// Promise: app never resets a server that it did not start.
func TestOwnServerIsNotReset(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	lab, job := labOn(t, server.Addr, Names{}), Twice{Command: sending("INCR runs")}
	if _, err := lab.Twice(t.Context(), job, io.Discard); err == nil || !strings.Contains(err.Error(), "--reset") || server.Value(t, "runs") != "" {
		t.Fatalf("without --reset: %v", err)
	}
	job.Reset = "true"
	c, err := lab.Twice(t.Context(), job, io.Discard)
	if runs := server.Value(t, "runs"); err != nil || c.Verdict != NoAnswer || runs != "11" {
		t.Errorf("%s runs are counted: %+v, %v", runs, c, err)
	}
}

// Promise: by default, a proxy serves only processes of our user or of the command under test.
func TestStrangerAtProxy(t *testing.T) {
	t.Parallel()
	testtier.Needs(t, testtier.Root)
	open := redistest.Start(t).Addr // it has no password
	for _, c := range []struct {
		servers Servers
		want    string
	}{
		{Servers{}, "--any-user"},
		{Servers{AnyUser: true}, "+PONG"},
		{Servers{Redis: []string{open}, Postgres: open}, "--any-user"},
	} {
		lab := openLab(t, c.servers)
		requests := map[string]string{lab.redis[0].addr: "PING\r\nQUIT\r\n"}
		if !c.servers.AnyUser {
			requests[lab.database.addr] = "\x00\x00\x00\x10\x00\x03\x00\x00user\x00a\x00\x00" // a start-up message
		}
		for addr, request := range requests {
			conn, err := redistest.DialAsStranger(addr)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			io.WriteString(conn, request)
			if got, err := io.ReadAll(conn); err != nil || !strings.Contains(string(got), c.want) { // a reset can destroy the message
				t.Errorf("%+v: %q, %v; want %s", c.servers, got, err, c.want)
			}
		}
	}
}
