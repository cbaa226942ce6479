package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/commands/hammer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

func onStaging(t *testing.T, root, url string, args ...string) *chaos {
	return command(t, append([]string{"hammer", "--results", root, "--i-own-these-servers", "--redis", url}, args...)...)
}

func (c *chaos) all() string { return c.out.String() + c.errOut.String() }

func TestStagingRefuses(t *testing.T) {
	t.Parallel()
	guarded := redistest.Start(t, "--requirepass", "another")
	open := redistest.Start(t)
	inCluster := redistest.Start(t, "--cluster-enabled", "yes", "--cluster-port", portOf(redistest.FreeAddress(t)))
	replica := redistest.Start(t, "--replicaof", "127.0.0.1", portOf(redistest.FreeAddress(t)))
	with := func(s *redistest.Server) string { return "redis://:" + serverPassword + "@" + s.Addr }
	for name, c := range map[string]struct {
		args []string
		says string
	}{
		"no consent":              {[]string{with(open), "--i-own-these-servers=false"}, "To allow this, add --i-own-these-servers"},
		"no password":             {[]string{guarded.Addr}, "it needs a password: set REDISCLI_AUTH"},
		"a wrong password":        {[]string{with(guarded)}, "WRONGPASS"},
		"a cluster without slots": {[]string{inCluster.Addr}, "hammer --locks cluster"},
		"a replica":               {[]string{replica.Addr}, "replica"},
		"a wrong port":            {[]string{"redis://:" + serverPassword + "@127.0.0.1:port"}, "expected redis://HOST:PORT"},
		"a stray URL":             {[]string{open.Addr, with(open)}, "redis://:…@"},
		"a server's fault":        {[]string{with(open), "--faults", "crash"}, "chaos injects no fault into the servers"},
		"Redlock":                 {[]string{with(open), "--locks", "redlock"}, "--redis has one address"},
		"a Sentinel":              {[]string{redistest.StartSentinel(t).Addr}, "hammer --locks sentinel"},
		"a lock on Sentinel":      {[]string{with(open), "--locks", "sentinel"}, "hammer --locks sentinel"},
		"two addresses":           {[]string{guarded.Addr, "--redis", with(open)}, "hammer --locks redlock"},
		"a setting":               {[]string{with(open), "--locks", "single:appendonly=yes"}, "chaos changes none"},
		"no rate":                 {[]string{with(open), "--rate", "0"}, "expected 1 to"},
	} {
		t.Run(name, func(t *testing.T) {
			call := onStaging(t, t.TempDir(), c.args[0], c.args[1:]...)
			call.expect(t, results.ExitUsage, c.says)
			if strings.Contains(call.all(), serverPassword) {
				t.Errorf("it shows the password:\n%s", call.all())
			}
		})
	}
	if stats := open.Info(t.Context(), "commandstats").Val(); strings.Contains(stats, "cmdstat_ping") {
		t.Errorf("a refused call has reached the server:\n%s", stats)
	}
}

func TestALockWithoutAnyOfTheFailoversIsRefused(t *testing.T) {
	t.Parallel()
	command(t, "hammer", "--results", t.TempDir(), "--locks", "managed,single", "--faults", "demoted").expect(t, results.ExitUsage, "demoted does not apply to the lock single: it needs a managed Redis")
}

func portOf(_, port string) string { return port }

// relay returns an address that leads each new connection to another, and delays all bytes.
func relay(t *testing.T, addr func() string, oneWay time.Duration) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	pass := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(slowWriter{to, oneWay}, from) // either side may close
	}
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", addr())
			if err != nil {
				client.Close()
				continue
			}
			go pass(server, client)
			go pass(client, server)
		}
	}()
	return l.Addr().String()
}

type slowWriter struct {
	to    io.Writer
	delay time.Duration
}

func (w slowWriter) Write(b []byte) (int, error) {
	time.Sleep(w.delay)
	return w.to.Write(b)
}

// stagingResult has the fields of hammer.json that these tests read.
type stagingResult struct {
	Rows []struct {
		Added      int
		TwoHolders int `json:"two_holders"`
		Mistakes   []any
		Diary      struct {
			Began    time.Time
			Overlaps []any
			Absences []struct {
				Worker       string
				From, Length time.Duration
				Never        bool
			}
		}
	}
}

func readStaging(t *testing.T, root string) (r stagingResult) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(only(t, root), hammer.File))
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil || len(r.Rows) < 2 {
		t.Fatalf("%d rows: %v", len(r.Rows), err)
	}
	return r
}

func TestStagingWithTLSALoginAndADistance(t *testing.T) {
	t.Parallel()
	testtier.In(t, testtier.Alone)
	addr, port := redistest.FreeAddress(t)
	cert, key := redistest.Certificate(t, "localhost")
	s := redistest.Start(t, "--tls-port", port, "--tls-cert-file", cert, "--tls-key-file", key, "--tls-auth-clients", "no",
		"--rename-command", "CONFIG", "", "--rename-command", "WAIT", "",
		"--user", "app", "on", ">"+serverPassword, "~lockchaos:*", "+@all", "-@dangerous", "-@admin")
	if err := s.Set(t.Context(), "counter", "another's", 0).Err(); err != nil {
		t.Fatal(err)
	}
	url := "rediss://app:" + serverPassword + "@" + strings.Replace(relay(t, func() string { return addr }, 50*time.Millisecond), "127.0.0.1", "localhost", 1)
	onStaging(t, t.TempDir(), url).expect(t, results.ExitUsage, "--cacert")

	root := t.TempDir()
	call := onStaging(t, root, url, "--redis-ca", cert, "--for", "8s", "--ttl", "10s")
	call.expect(t, results.ExitExpected, "On rediss://app:@localhost:", "we do not blame the client")
	t.Log(call.all())
	for _, row := range readStaging(t, root).Rows {
		if row.Added == 0 || row.TwoHolders > 0 {
			t.Errorf("%+v", row)
		}
	}
	if files := filesWith(t, root, serverPassword); files != nil || strings.Contains(call.all(), serverPassword) {
		t.Errorf("the password is in %v, or in:\n%s", files, call.all())
	}
	checkNoKeysLeft(t, []*redistest.Server{s})
}

// proxiedGroup is a Sentinel group behind HAProxy.
type proxiedGroup struct {
	addr                       string
	primary, replica, sentinel *redistest.Server
}

const haproxyConfig = `defaults
  mode tcp
  timeout connect 1s
  timeout client 10m
  timeout server 10m
listen redis
  bind %s
  balance first
  option tcp-check
  tcp-check send "INFO replication\r\n"
  tcp-check expect string role:master
  default-server check inter 1s fall 2 rise 1 maxconn 1000 %s
  server old %s
  server new %s
`

func behindHAProxy(t *testing.T, options string) proxiedGroup {
	testtier.Needs(t, testtier.HAProxy)
	g := proxiedGroup{primary: redistest.Start(t, "--repl-diskless-sync-delay", "0"), sentinel: redistest.StartSentinel(t)}
	host, port, _ := net.SplitHostPort(g.primary.Addr)
	g.replica = redistest.Start(t, "--replicaof", host, port, "--repl-diskless-sync-delay", "0")
	stalltest.Until(t, "the replica follows", func() bool {
		return strings.Contains(g.primary.Info(t.Context(), "replication").Val(), "state=online")
	})
	g.tell(t, "MONITOR", "m", host, port, 1)
	g.tell(t, "SET", "m", "down-after-milliseconds", 3000)
	g.addr, _ = redistest.FreeAddress(t)
	config := filepath.Join(t.TempDir(), "haproxy.cfg")
	write(t, config, fmt.Sprintf(haproxyConfig, g.addr, options, g.primary.Addr, g.replica.Addr))
	program, err := exec.LookPath("haproxy")
	if err != nil {
		program = "/usr/sbin/haproxy"
	}
	if err := redistest.Spawn(t, exec.Command(program, "-db", "-f", config)); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "HAProxy listens, and the Sentinel knows the replica", func() bool {
		c, err := net.Dial("tcp", g.addr)
		known := fmt.Sprint(g.sentinel.Do(t.Context(), "SENTINEL", "REPLICAS", "m").Val())
		return err == nil && c.Close() == nil && strings.Contains(known, host)
	})
	return g
}

func (g proxiedGroup) tell(t *testing.T, words ...any) {
	t.Helper()
	if err := g.sentinel.Do(t.Context(), append([]any{"SENTINEL"}, words...)...).Err(); err != nil {
		t.Fatal(err)
	}
}

// After a planned failover, the Sentinel closes the clients of the old primary. They connect again before HAProxy has
// noticed, so redis-py stays on a replica unless HAProxy closes them once more.
func TestStagingThroughHAProxy(t *testing.T) {
	testtier.In(t, testtier.Languages)
	const shutdown = "on-marked-down shutdown-sessions"
	for _, c := range []struct {
		name, options      string
		planned, neverBack bool
	}{
		{"unplanned", "", false, false},
		{"unplanned, with shutdown", shutdown, false, false},
		{"planned", "", true, true},
		{"planned, with shutdown", shutdown, true, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			g, root := behindHAProxy(t, c.options), t.TempDir()
			call := onStaging(t, root, g.addr, "--locks", "redis-py@8.2.1", "--workers", "3", "--for", "35s")
			if err := call.cmd.Start(); err != nil {
				t.Fatal(err)
			}
			stalltest.Until(t, "the workers work", func() bool { return calls(t, g.primary, "set") > 200 })
			began := time.Now()
			if c.planned {
				g.tell(t, "FAILOVER", "m")
			} else {
				g.primary.Kill()
			}
			code := call.wait(t)
			t.Log(call.all())
			if want := choose(c.neverBack, results.ExitExpected, results.ExitAvailability); code != want {
				t.Errorf("exit code %d, expected %d", code, want)
			}
			checkOutages(t, readStaging(t, root), began, c.planned, c.neverBack)
			if keys := g.replica.Keys(t.Context(), "*").Val(); len(keys) > 0 {
				t.Errorf("the new primary has %q", keys)
			}
		})
	}
}

func calls(t *testing.T, s *redistest.Server, name string) (n int) {
	_, stats, _ := strings.Cut(s.Info(t.Context(), "commandstats").Val(), "cmdstat_"+name+":")
	_, _ = fmt.Sscanf(stats, "calls=%d", &n) // a command without calls has no line
	return n
}

func checkOutages(t *testing.T, r stagingResult, failover time.Time, planned, neverBack bool) {
	t.Helper()
	for _, row := range r.Rows {
		longest, never := time.Duration(0), false
		for _, a := range row.Diary.Absences {
			if row.Diary.Began.Add(a.From + a.Length).After(failover) {
				longest, never = max(longest, a.Length), never || a.Never
			}
		}
		waitedForTheSentinel := planned || longest > 2*time.Second
		if longest == 0 || !waitedForTheSentinel || never != neverBack || row.Mistakes != nil {
			t.Errorf("after the failover at %s: %+v", failover, row)
		}
	}
}
