package sim

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/host"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/cluster"
)

// world is a simulated cluster with Sentinels, and a client of its master on each of two hosts.
type world struct {
	*testing.T
	*Cluster
	ctx     context.Context
	clients map[string]*redis.Client
}

var groupNodes = []cluster.NodeSpec{
	{Name: "n1"}, {Name: "n2", Role: cluster.RoleReplica}, {Name: "n3", Role: cluster.RoleReplica},
	{Name: "s1", Role: cluster.RoleSentinel}, {Name: "s2", Role: cluster.RoleSentinel}, {Name: "s3", Role: cluster.RoleSentinel},
	{Name: cluster.Resource},
}

// grouped runs f in a bubble with a master, two replicas and three Sentinels.
func grouped(t *testing.T, name string, spec func(*cluster.Spec), f func(w *world)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			var s cluster.Spec
			s.Nodes = append(s.Nodes, groupNodes...)
			if spec != nil {
				spec(&s)
			}
			w := newWorld(t, s)
			defer w.Close()                    // Close of this world never fails
			time.Sleep(500 * time.Millisecond) // all nodes know each other now
			f(w)
		})
	})
}

// newWorld adds two hosts to a spec, and the usual nodes if it has none.
func newWorld(t *testing.T, s cluster.Spec) *world {
	s.Seed, s.Hosts = cmp.Or(s.Seed, 1), []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}}
	if s.Nodes == nil {
		s.Nodes = groupNodes
	}
	w := &world{T: t, Cluster: Up(s, DefaultLatency), ctx: context.Background(), clients: map[string]*redis.Client{}}
	for _, h := range s.Hosts {
		p := w.newProcess(h.Name)
		w.hosts[h.Name] = p
		w.clients[h.Name] = w.newMasterClient(p, host.MasterOptions(*w.group.sentinelInit(h.Name), "", locks.Options{}))
	}
	return w
}

// at sends a command to a node, not over a link, and returns its reply or its error.
func (w *world) at(node string, args ...any) any {
	v, err := w.Command(w.ctx, node, args...)
	if err != nil {
		return err.Error()
	}
	return v
}

// from sends a command to the master with the client of a host.
func (w *world) from(host string, args ...any) any {
	v, err := w.clients[host].Do(w.ctx, args...).Result()
	if err != nil && err != redis.Nil {
		return err.Error()
	}
	return v
}

// masterOf returns the node that answers the client of a host.
func (w *world) masterOf(host string) string {
	info := fmt.Sprint(w.from(host, "INFO"))
	for name, s := range w.servers {
		if strings.Contains(info, s.node.RunID()) {
			return name
		}
	}
	return info
}

func (w *world) want(got, want any) {
	w.Helper()
	if got != want {
		w.Errorf("got %v, want %v", got, want)
	}
}

// checkInfo checks that a node's INFO has a line.
func (w *world) checkInfo(node, line string) {
	w.Helper()
	if text := fmt.Sprint(w.at(node, "INFO", "replication")); !strings.Contains(text, line+"\r\n") {
		w.Errorf("INFO of %s does not contain %q:\n%s", node, line, text)
	}
}

// cut drops all traffic between two sides. It returns a function that ends the cut.
func (w *world) cut(one, other []string) func() {
	w.Helper()
	var lifts []func()
	for _, pair := range [][2][]string{{one, other}, {other, one}} {
		for _, from := range pair[0] {
			for _, to := range pair[1] {
				l, ok := w.links[[2]string{from, to}]
				if !ok {
					continue // there is no link from this server to that host
				}
				if err := l.Apply(w.ctx, "cut", cluster.Rule{Drop: true, Direction: cluster.Both}); err != nil {
					w.Fatal(err)
				}
				lifts = append(lifts, func() { _ = l.Lift(w.ctx, "cut") }) // Lift never fails
			}
		}
	}
	return func() {
		for _, lift := range lifts {
			lift()
		}
	}
}

// await waits for a failover from old and returns the new master.
func (w *world) await(old string) string {
	w.Helper()
	ctx, cancel := context.WithTimeout(w.ctx, 10*time.Second)
	defer cancel()
	if _, err := w.AwaitFailover(ctx, old); err != nil {
		w.Fatal(err)
	}
	master, err := w.Master(w.ctx)
	if err != nil {
		w.Fatal(err)
	}
	return master
}

// maxTravel is how long a test waits until a message has arrived.
const maxTravel = 10 * time.Millisecond

func TestReplication(t *testing.T) {
	grouped(t, "a write arrives later", nil, func(w *world) {
		w.want(w.at("n1", "SET", "k", "v", "PX", 60_000), "OK")
		w.want(w.at("n2", "GET", "k"), nil)
		time.Sleep(maxTravel)
		w.want(w.at("n2", "GET", "k"), "v")
		w.want(w.at("n3", "GET", "k"), "v")
		w.checkInfo("n2", "master_link_status:up")
		w.checkInfo("n2", "role:slave")
		w.want(w.at("n2", "SET", "k", "w"), "node n2: SET: READONLY You can't write against a read only replica.")
	})
	grouped(t, "a slow link delays writes, and keeps their order", nil, func(w *world) {
		_ = w.Link("n2", "n1").Delay(w.ctx, "slow", time.Second, 900*time.Millisecond)
		for i := range 50 {
			w.at("n1", "SET", "k", i)
		}
		time.Sleep(3 * maxTravel)
		w.want(w.at("n2", "GET", "k"), nil)
		w.want(w.at("n3", "GET", "k"), "49")
		time.Sleep(2 * time.Second)
		w.want(w.at("n2", "GET", "k"), "49")
	})
	grouped(t, "held writes arrive when the rule is lifted", nil, func(w *world) {
		l := w.Link("n2", "n1")
		_ = l.Apply(w.ctx, "hold", cluster.Rule{Direction: cluster.Replies})
		for i := range 20 {
			w.at("n1", "INCR", "n")
			w.at("n1", "SET", "k", i)
		}
		time.Sleep(time.Second)
		w.want(w.at("n2", "GET", "n"), nil)
		_ = l.Lift(w.ctx, "hold")
		time.Sleep(time.Second)
		w.want(w.at("n2", "GET", "n"), "20")
		w.want(w.at("n2", "GET", "k"), "19")
	})
	grouped(t, "a full resync restores lost writes", nil, func(w *world) {
		join := w.cut([]string{"n1"}, []string{"n2"})
		w.at("n1", "SET", "lost", 1)
		time.Sleep(time.Second)
		w.want(w.at("n2", "GET", "lost"), nil)
		w.want(w.at("n3", "GET", "lost"), "1")
		join()
		time.Sleep(2 * time.Second)
		w.want(w.at("n2", "GET", "lost"), "1")
		w.checkInfo("n2", "master_link_status:up")
	})
	grouped(t, "a stopped replica applies the writes in its socket after it resumes", nil, func(w *world) {
		_, _ = w.PauseNode(w.ctx, "n2")
		w.at("n1", "SET", "k", "v")
		time.Sleep(time.Second)
		_, _ = w.CrashNode(w.ctx, "n1")
		time.Sleep(maxTravel)
		_, _ = w.ResumeNode(w.ctx, "n2")
		w.want(w.at("n2", "GET", "k"), "v")
	})
	grouped(t, "a restarted replica gets all keys", nil, func(w *world) {
		_, _ = w.CrashNode(w.ctx, "n2")
		w.at("n1", "SET", "k", "v")
		_, _ = w.StartNode(w.ctx, "n2")
		time.Sleep(maxTravel)
		w.want(w.at("n2", "GET", "k"), "v")
	})
	grouped(t, "a reset interrupts replication only briefly", nil, func(w *world) {
		n, err := w.Link("n2", "n1").Reset(w.ctx)
		if n != 1 || err != nil {
			w.Errorf("%d connections reset, %v", n, err)
		}
		w.at("n1", "SET", "k", "v")
		time.Sleep(2 * maxTravel)
		w.want(w.at("n2", "GET", "k"), "v")
	})
	grouped(t, "a replica hides an expired key until the master deletes it", nil, func(w *world) {
		w.at("n1", "SET", "k", "v", "PX", 100)
		time.Sleep(150 * time.Millisecond)
		w.want(w.at("n2", "GET", "k"), nil)
		w.want(w.at("n2", "DBSIZE"), int64(1))
		w.at("n1", "GET", "k") // this read makes the master notice that the key has expired
		time.Sleep(maxTravel)
		w.want(w.at("n2", "DBSIZE"), int64(0))
	})
}

func TestWait(t *testing.T) {
	incrWait := func(w *world, replicas int, timeout time.Duration) (any, any, time.Duration) {
		w.Helper()
		start := time.Now()
		p := w.clients["w1"].Pipeline()
		v, n := p.Do(w.ctx, "INCR", "n"), p.Do(w.ctx, "WAIT", replicas, timeout.Milliseconds())
		if _, err := p.Exec(w.ctx); err != nil {
			return err, nil, time.Since(start)
		}
		return v.Val(), n.Val(), time.Since(start)
	}
	grouped(t, "it returns when the replicas have the write", nil, func(w *world) {
		w.from("w1", "PING") // this opens a connection
		v, n, d := incrWait(w, 2, time.Second)
		if v != int64(1) || n != int64(2) || d > 200*time.Millisecond {
			w.Errorf("%v, %v replicas after %s", v, n, d)
		}
		w.want(w.at("n2", "GET", "n"), "1")
		w.want(w.at("n3", "GET", "n"), "1")
	})
	grouped(t, "it returns after its timeout", nil, func(w *world) {
		defer w.cut([]string{"n1"}, []string{"n2"})()
		v, n, d := incrWait(w, 2, 300*time.Millisecond)
		if v != int64(1) || n != int64(1) || d < 300*time.Millisecond || d > 400*time.Millisecond {
			w.Errorf("%v, %v replicas after %s", v, n, d)
		}
	})
	grouped(t, "a replica rejects it", nil, func(w *world) {
		if s := fmt.Sprint(w.at("n2", "WAIT", 1, 100)); !strings.Contains(s, "ERR WAIT cannot be used with replica instances") {
			w.Error(s)
		}
	})
	grouped(t, "a crash of the master disconnects the client", nil, func(w *world) {
		defer w.cut([]string{"n1"}, []string{"n2", "n3"})()
		w.from("w1", "PING") // this opens a connection
		time.AfterFunc(100*time.Millisecond+1, func() { _, _ = w.CrashNode(w.ctx, "n1") })
		if err, _, d := incrWait(w, 2, 5*time.Second); err != errRefused || d > 3*time.Second { // the client must not wait for the 5 s of WAIT
			w.Errorf("%v after %s", err, d)
		}
	})
}

func TestMinReplicas(t *testing.T) {
	two := func(s *cluster.Spec) {
		nodes := s.Nodes
		s.Nodes = nil
		for _, n := range nodes {
			n.MinReplicas = 2
			s.Nodes = append(s.Nodes, n)
		}
	}
	const refusal = "node n1: SET: NOREPLICAS Not enough good replicas to write."
	grouped(t, "a master with too few replicas refuses writes", two, func(w *world) {
		w.want(w.at("n1", "SET", "k", 1), "OK")
		start := time.Now()
		join := w.cut([]string{"n1"}, []string{"n2"})
		for w.at("n1", "SET", "k", 2) == "OK" {
			time.Sleep(10 * time.Millisecond)
		}
		if d := time.Since(start); d < time.Second || d > 3*time.Second { // the lag is counted in whole seconds, once a second
			w.Errorf("it took %s", d)
		}
		w.want(w.at("n1", "SET", "k", 2), refusal)
		w.want(w.at("n1", "GET", "k") != nil, true)
		join()
		time.Sleep(2 * time.Second)
		w.want(w.at("n1", "SET", "k", 3), "OK")
	})
	grouped(t, "it refuses writes at once after a replica has crashed", two, func(w *world) {
		_, _ = w.CrashNode(w.ctx, "n3")
		time.Sleep(maxTravel)
		w.want(w.at("n1", "SET", "k", 1), refusal)
	})
}
