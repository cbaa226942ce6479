package remote

import (
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local/links"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// pulse keeps the times at which a client has written. Each line of a client is one write.
type pulse struct {
	mu    sync.Mutex
	times []time.Time
}

func (p *pulse) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.times = append(p.times, time.Now())
	return len(b), nil
}

// first returns the first write after a time, or the zero time.
func (p *pulse) first(after time.Time) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, at := range p.times {
		if at.After(after) {
			return at
		}
	}
	return time.Time{}
}

// startClient starts a client that writes a key again and again. ca is empty without TLS.
type startClient func(t *testing.T, url, ca, key string, beat *pulse)

// patientClient has no timeout, so only a closed connection or READONLY makes it connect again.
func patientClient(t *testing.T, url, _, key string, beat *pulse) {
	options, err := redis.ParseURL(url)
	if err != nil {
		t.Fatal(err)
	}
	options.ReadTimeout, options.DialTimeout, options.MaxRetries, options.DialerRetries = -1, time.Hour, -1, 1
	if options.TLSConfig != nil {
		options.TLSConfig = &tls.Config{InsecureSkipVerify: true}
	}
	client := redis.NewClient(options)
	t.Cleanup(func() { client.Close() })
	go func() {
		for ; t.Context().Err() == nil; time.Sleep(50 * time.Millisecond) {
			if client.Set(t.Context(), key, 1, 0).Err() == nil {
				beat.Write(nil)
			}
		}
	}()
}

func programClient(variable, program, file string) startClient {
	return func(t *testing.T, url, ca, key string, beat *pulse) {
		cmd := exec.Command(program, "testdata/"+file, url, ca, key)
		cmd.Env, cmd.Stdout = append(os.Environ(), variable), beat
		if err := redistest.Spawn(t, cmd); err != nil {
			t.Fatal(err)
		}
	}
}

// failover has the servers of one case. to is the address of the next primary for a client.
type failover struct {
	*relay
	t   *testing.T
	old *redistest.Server
	to  string
}

var failovers = map[string]func(failover){
	"dropped":       func(f failover) { f.lead(f.to); f.drop() },
	"demoted":       func(f failover) { f.lead(f.to); do(f.t, f.old, "REPLICAOF", "127.0.0.1", "1") },
	"silent":        func(f failover) { f.lead(f.to); f.freeze() },
	"two-primaries": func(f failover) { f.lead(f.to) },
	"refused": func(f failover) {
		f.refuse()
		time.Sleep(2 * time.Second)
		f.lead(f.to)
		f.listen(f.t)
	},
	"gap": func(f failover) {
		f.lead("")
		f.drop()
		time.Sleep(2 * time.Second)
		f.lead(f.to)
	},
}

// compare runs a client with and without the proxy through one failover.
func compare(t *testing.T, start startClient, kind, login string, patience time.Duration) {
	var args []string
	target, url := Target{}, "redis://"
	if login != "open" {
		args, target.password, url = []string{"--requirepass", testSecret}, testSecret, "redis://:"+testSecret+"@"
	}
	if login == "tls" {
		cert, key := redistest.Certificate(t, "localhost")
		args = append(args, "--tls-cert-file", cert, "--tls-key-file", key, "--tls-auth-clients", "no")
		target.TLS, target.CA, url = true, cert, strings.Replace(url, "redis", "rediss", 1)
	}
	server := func() (*redistest.Server, string) {
		if login != "tls" {
			s := redistest.Start(t, args...)
			return s, s.Addr
		}
		addr, port := redistest.FreeAddress(t)
		return redistest.Start(t, append(args, "--tls-port", port)...), addr
	}
	old, from := server()
	_, to := server()
	old.Options().Password = target.password
	r := newRelay(t, from)
	_, port, _ := net.SplitHostPort(r.addr)
	target.Server = "localhost:" + port
	s := newStage(t, target, 100)

	var direct, proxied pulse
	start(t, url+target.Server, target.CA, "direct", &direct)
	start(t, "redis://:"+s.Password()+"@"+s.addr, "", s.key(), &proxied)
	bothWrite := func(after time.Time) bool { return !direct.first(after).IsZero() && !proxied.first(after).IsZero() }
	stalltest.Until(t, "both clients work", func() bool { return bothWrite(time.Time{}) })
	began := time.Now()
	failovers[kind](failover{r, t, old, to})
	settled := time.Now().Add(time.Second / 2) // a reply from before the failover may be on its way
	for !bothWrite(settled) && time.Since(settled) < patience {
		time.Sleep(10 * time.Millisecond)
	}
	without, with := direct.first(settled), proxied.first(settled)
	back := func(at time.Time) string {
		if at.IsZero() {
			return "never"
		}
		return fmt.Sprintf("%.1f s", at.Sub(began).Seconds())
	}
	t.Logf("without the proxy: %s, with it: %s", back(without), back(with))
	comparesTimes := testtier.Hammer.Chosen()
	agree := without.IsZero() == with.IsZero() && (!comparesTimes || with.Sub(without).Abs() <= time.Second)
	hidesHandshake := kind == "gap" && login == "tls"
	if hidesHandshake {
		s.await(history.CodeSlowConnect, 1)
	} else if !agree {
		t.Error("they disagree")
	}
}

func compareAll(t *testing.T, start startClient, kinds []string, patience time.Duration) {
	var cases sync.WaitGroup
	for _, kind := range kinds {
		for _, login := range []string{"open", "password", "tls"} {
			cases.Go(func() { t.Run(kind+"/"+login, func(t *testing.T) { compare(t, start, kind, login, patience) }) })
		}
	}
	cases.Wait()
}

// The wait is longer than the time limit of a link, which once reset the client.
func TestProxyRescuesNoClient(t *testing.T) {
	t.Parallel()
	testtier.In(t, testtier.CI)
	compareAll(t, patientClient, []string{"gap", "silent"}, links.DialTimeout+time.Second)
}

func TestDifferential(t *testing.T) {
	testtier.In(t, testtier.Hammer)
	dir := t.TempDir()
	for _, install := range [][]string{{"python3", "-m", "pip", "install", "--target", dir, "redis==8.2.1"}, {"npm", "install", "--prefix", dir, "ioredis@5.8.2"}} {
		if out, err := exec.Command(install[0], install[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	for name, start := range map[string]startClient{
		"go-redis": patientClient,
		"redis-py": programClient("PYTHONPATH="+dir, "python3", "client.py"),
		"ioredis":  programClient("NODE_PATH="+dir+"/node_modules", "node", "client.cjs"),
	} {
		t.Run(name, func(t *testing.T) {
			for kind := range failovers {
				compareAll(t, start, []string{kind}, 15*time.Second)
			}
		})
	}
}
