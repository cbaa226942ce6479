package remedy

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/testtier"
)

// server is a Redis or a Sentinel as a team runs it: from a config file, and with its defaults.
type server struct {
	*redis.Client
	t            *testing.T
	port, config string
	command      string // starts it in a shell
	process      *exec.Cmd
	password     string
}

var serverProgram = cmp.Or(os.Getenv("LOCKCHAOS_REDIS_SERVER"), "redis-server")

var portsTried atomic.Int32

// freePort returns a port below those that the system hands out, so that it stays free during a restart.
func freePort() string {
	for {
		port := strconv.Itoa(10_000 + (os.Getpid()*100+int(portsTried.Add(1)))%10_000)
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			l.Close()
			return port
		}
	}
}

func newServer(t *testing.T, flags string, lines ...string) *server {
	testtier.Needs(t, testtier.Redis)
	dir := t.TempDir()
	s := &server{t: t, port: freePort(), config: filepath.Join(dir, "redis.conf")}
	s.command = fmt.Sprint(serverProgram, " ", s.config, " ", flags)
	s.write(slices.Concat(lines, []string{"bind 127.0.0.1", "port " + s.port, "dir " + dir}))
	s.password = passwordIn(flags + " " + strings.Join(lines, " "))
	s.Client = s.connect()
	t.Cleanup(func() { s.kill(); s.Close() })
	s.start()
	t.Cleanup(s.restart) // no step and no script may leave a server that does not start
	return s
}

// passwordIn finds the password in flags or lines, and in the file that they include.
func passwordIn(settings string) string {
	words := strings.Fields(strings.NewReplacer("'", "", "--", "").Replace(settings))
	if i := slices.Index(words, "include"); i >= 0 {
		included, _ := os.ReadFile(words[i+1]) // without it, the server does not start
		words = append(words, strings.Fields(string(included))...)
	}
	if i := slices.Index(words, "requirepass"); i >= 0 {
		return words[i+1]
	}
	return ""
}

func (s *server) address() string { return "127.0.0.1:" + s.port }

// connect returns a client that neither repeats a command nor gives up on it.
func (s *server) connect() *redis.Client {
	return redis.NewClient(&redis.Options{Addr: s.address(), Password: s.password, MaxRetries: -1, ReadTimeout: patience, Protocol: 2, DialerRetries: 1})
}

func (s *server) write(lines []string) {
	if err := os.WriteFile(s.config, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func (s *server) lines() []string {
	text, err := os.ReadFile(s.config)
	if err != nil {
		s.t.Fatal(err)
	}
	return strings.Split(string(text), "\n")
}

// set writes lines into the config file, in place of any other value.
func (s *server) set(lines ...string) {
	others := slices.DeleteFunc(s.lines(), func(line string) bool { return setsOneOf(line, lines) })
	s.write(append(others, lines...))
}

func (s *server) start() {
	s.process = exec.Command("sh", "-c", "exec "+s.command)
	s.process.SysProcAttr = subprocess.Attributes()
	if err := s.process.Start(); err != nil {
		s.t.Fatal(err)
	}
	until(s.t, "the server listens", func() bool {
		conn, err := net.Dial("tcp", "127.0.0.1:"+s.port)
		return err == nil && conn.Close() == nil
	})
	until(s.t, "the server answers", func() bool { return s.Ping(context.Background()).Err() == nil })
}

func (s *server) kill() {
	_ = s.process.Process.Kill()
	_ = s.process.Wait()
}

func (s *server) restart() {
	s.kill()
	s.start()
}

func (s *server) ask(command string) (string, error) {
	var words []any
	for word := range strings.FieldsSeq(command) {
		words = append(words, word)
	}
	reply, err := s.Do(context.Background(), words...).Result()
	return strings.Trim(fmt.Sprint(reply), "[]"), err
}

func (s *server) send(command string) string {
	s.t.Helper()
	reply, err := s.ask(command)
	if err != nil {
		s.t.Fatalf("%s: %v", command, err)
	}
	return reply
}

// number returns a field of INFO, or 0.
func (s *server) number(command, field string) (n int) {
	_, rest, _ := strings.Cut(s.send(command), "\n"+field+":")
	_, _ = fmt.Sscan(rest, &n)
	return n
}

const patience = 3 * time.Minute

func until(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !ok(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("waiting until", what)
		}
	}
}

// group has the servers of a team. The first is the master.
type group struct{ servers, sentinels []*server }

// newGroup returns a master that has data, also in a snapshot.
func newGroup(t *testing.T, replicas, sentinels int, lines ...string) *group {
	return newGroupWith(t, "", replicas, sentinels, lines...)
}

// newGroupWith also has flags for each server.
func newGroupWith(t *testing.T, flags string, replicas, sentinels int, lines ...string) *group {
	lines = append(lines, "repl-diskless-sync-delay 0")
	master := newServer(t, flags, lines...)
	g := &group{servers: []*server{master}}
	master.send("MSET token 4711 other 1")
	master.send("SAVE")
	for range replicas {
		g.servers = append(g.servers, newServer(t, flags, append(lines, "replicaof 127.0.0.1 "+master.port)...))
	}
	until(t, "the replicas follow", func() bool { return takes(t, master.Client, "joined", replicas) })
	if sentinels > 0 {
		g.watch(t, sentinels)
	}
	return g
}

// watch starts Sentinels with further lines.
func (g *group) watch(t *testing.T, sentinels int, lines ...string) {
	monitor := "sentinel monitor locks 127.0.0.1 " + g.servers[0].port + " 2"
	for range sentinels {
		g.sentinels = append(g.sentinels, newServer(t, "--sentinel", append([]string{monitor}, lines...)...))
	}
	g.awaitSentinels(t)
}

func (g *group) awaitSentinels(t *testing.T) {
	replicas, sentinels := len(g.servers)-1, len(g.sentinels)
	for _, s := range g.sentinels {
		known := fmt.Sprintf("slaves=%d,sentinels=%d", replicas, sentinels)
		until(t, "a Sentinel knows the others", func() bool { return strings.Contains(s.send("INFO sentinel"), known) })
		until(t, "a Sentinel reaches the replicas", func() bool {
			return strings.Count(s.send("SENTINEL REPLICAS locks"), "flags slave ") == replicas &&
				strings.Count(s.send("SENTINEL REPLICAS locks"), "role-reported slave") == replicas &&
				!strings.Contains(s.send("SENTINEL REPLICAS locks"), "master-host ?")
		})
		until(t, "a Sentinel is not stalled", func() bool { return s.number("INFO sentinel", "sentinel_tilt") == 0 })
		until(t, "a Sentinel reaches the master", func() bool { return strings.Contains(s.send("SENTINEL MASTER locks"), "flags master ") })
	}
}

// takes asks for a lock. With replicas, it releases the lock unless they confirm it.
func takes(t *testing.T, c *redis.Client, lock string, replicas int) bool {
	return takesWith(t, c, lock, []any{"WAIT", replicas, 100}, replicas)
}

func takesWith(t *testing.T, c *redis.Client, lock string, wait []any, least int) bool {
	p := c.Pipeline()
	set, confirmed := p.SetNX(t.Context(), lock, "owner", time.Hour), p.Do(t.Context(), wait...)
	_, _ = p.Exec(t.Context())
	if n, err := confirmed.Int(); set.Val() && (err != nil || n < least) {
		c.Del(t.Context(), lock)
		return false
	}
	return set.Val()
}

// writes is a client that stores one key after the other. The function that it returns stops it, and counts the
// acknowledged keys, and those of newGroup, that a server lacks.
func (s *server) writes() (lostOn func(*server) int) {
	ctx, stop := context.WithCancel(s.t.Context())
	client, keys, began := s.connect(), []string{"token", "other"}, time.Now().UnixNano()
	store := func() error {
		key := fmt.Sprint("data:", began, ":", len(keys))
		err := client.Set(ctx, key, 1, 0).Err()
		if err == nil {
			keys = append(keys, key)
		}
		return err
	}
	if err := store(); err != nil {
		s.t.Fatal(err)
	}
	var writer sync.WaitGroup
	writer.Go(func() {
		for store() == nil {
			time.Sleep(time.Millisecond)
		}
	})
	s.t.Cleanup(func() { client.Close(); writer.Wait() })
	return func(other *server) int {
		stop()
		writer.Wait()
		return len(keys) - int(other.Exists(s.t.Context(), keys...).Val())
	}
}
