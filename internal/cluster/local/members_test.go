package local

import (
	"context"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"lockchaos/internal/cluster"
	"lockchaos/internal/protocol/pglogin"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// linkedEtcd starts three members whose election timeout suits the machine.
func linkedEtcd(t *testing.T) *Cluster {
	nodes := threeNodes("etcd")
	for i := range nodes {
		nodes[i].Linked, nodes[i].DownAfter = true, stalltest.Lease(time.Second)
	}
	return up(t, cluster.Spec{Nodes: nodes})
}

// ask returns what one member says. It fails the test only at its deadline.
func ask[T any](t *testing.T, c *Cluster, node string, f func(context.Context, *clientv3.Client) (T, error)) (answer T) {
	t.Helper()
	addr, err := c.NodeAddr(node)
	if err != nil {
		t.Fatal(err)
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{addr}, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if answer, err = f(deadline(t), client); err != nil {
		t.Fatal(node, err)
	}
	return answer
}

func statusOf(t *testing.T, c *Cluster, node string) *clientv3.StatusResponse {
	t.Helper()
	return ask(t, c, node, func(ctx context.Context, client *clientv3.Client) (*clientv3.StatusResponse, error) {
		return client.Status(ctx, client.Endpoints()[0])
	})
}

func proves(t *testing.T, want string) func(string, error) {
	return func(proof string, err error) {
		t.Helper()
		if err != nil || !strings.Contains(proof, want) {
			t.Fatalf("proof %q, %v, want %q", proof, err, want)
		}
	}
}

// n1 leads at the start. If its links are cut, it steps down, and the others elect one of them.
func TestEtcdLinks(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	c := linkedEtcd(t)
	first := statusOf(t, c, "n1")
	if first.Leader != first.Header.MemberId {
		t.Fatalf("the leader is %x, but n1 is %x", first.Leader, first.Header.MemberId)
	}
	links := []cluster.Link{c.Link("n1", "n2"), c.Link("n1", "n3"), c.Link("n2", "n1"), c.Link("n3", "n1")}
	for _, l := range links {
		if _, err := l.Probe(deadline(t)); err != nil {
			t.Fatal(err)
		}
		if err := l.Apply(deadline(t), "cut", cluster.Rule{Drop: true}); err != nil {
			t.Fatal(err)
		}
	}
	stalltest.Until(t, "n1 is alone, and the others have a leader", func() bool {
		leader := statusOf(t, c, "n2").Leader
		return statusOf(t, c, "n1").Leader == 0 && leader != 0 && leader != first.Leader
	})
	for _, l := range links {
		if err := l.Lift(deadline(t), "cut"); err != nil {
			t.Fatal(err)
		}
	}
	stalltest.Until(t, "n1 has a leader again", func() bool { return statusOf(t, c, "n1").Leader != 0 })
}

// A member without its disk joins under a new id, and gets the keys from the others.
func TestEtcdEmptyRestart(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	c := linkedEtcd(t)
	ask(t, c, "n1", func(ctx context.Context, client *clientv3.Client) (any, error) { return client.Put(ctx, "k", "v") })
	old := statusOf(t, c, "n1").Header.MemberId
	proves(t, "killed")(c.CrashNode(deadline(t), "n1"))
	proves(t, "removed")(c.EmptyNode(deadline(t), "n1"))
	proves(t, "as a new member")(c.StartNode(deadline(t), "n1"))
	if statusOf(t, c, "n1").Header.MemberId == old {
		t.Error("n1 has kept its id")
	}
	stalltest.Until(t, "n1 has the key", func() bool {
		return ask(t, c, "n1", func(ctx context.Context, client *clientv3.Client) (*clientv3.GetResponse, error) {
			return client.Get(ctx, "k", clientv3.WithSerializable())
		}).Count == 1
	})
	proves(t, "killed")(c.CutPower(deadline(t), "n1"))
	if proof, err := c.StartNode(deadline(t), "n1"); err != nil || strings.Contains(proof, "new member") {
		t.Errorf("a start with the disk: %q, %v", proof, err)
	}
}

func withStandby(t *testing.T, primary cluster.NodeSpec) *Cluster {
	primary.Name, primary.Kind = "n1", cluster.KindPostgres
	standby := cluster.NodeSpec{Name: "n2", Kind: cluster.KindPostgres, Role: cluster.RoleReplica, DownAfter: stalltest.Lease(time.Second)}
	m, err := postgresMachine()
	if err != nil {
		t.Fatal(err)
	}
	c, err := m.Up(deadline(t), cluster.Spec{Nodes: []cluster.NodeSpec{primary, standby}, Hosts: []cluster.HostSpec{{Name: "w1"}}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { proves(t, "")("", c.Close()) })
	return c
}

func openSession(t *testing.T, c *Cluster, addr func() (string, error), settings string) *pgx.Conn {
	t.Helper()
	at, err := addr()
	if err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(deadline(t), pglogin.URL(at, c.Password())+settings)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.PgConn().Conn().Close() })
	return conn
}

func direct(t *testing.T, c *Cluster, node string) *pgx.Conn {
	t.Helper()
	return openSession(t, c, func() (string, error) { return c.NodeAddr(node) }, "")
}

func valueOf(t *testing.T, conn *pgx.Conn, expression string) (value string) {
	t.Helper()
	if err := conn.QueryRow(deadline(t), "SELECT ("+expression+")::text").Scan(&value); err != nil {
		t.Fatal(err)
	}
	return value
}

// The standby takes over from a primary that is dead or cut off. The old primary then accepts no writes.
func TestStandby(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	for name, fault := range map[string]struct{ start, end func(*testing.T, *Cluster) }{
		"crash": {
			func(t *testing.T, c *Cluster) { proves(t, "killed")(c.CrashNode(deadline(t), "n1")) },
			func(t *testing.T, c *Cluster) { proves(t, "ready")(c.StartNode(deadline(t), "n1")) },
		},
		"cut": {
			func(t *testing.T, c *Cluster) {
				proves(t, "")("", c.Link("n2", "n1").Apply(deadline(t), "cut", cluster.Rule{Drop: true}))
			},
			func(t *testing.T, c *Cluster) { proves(t, "")("", c.Link("n2", "n1").Lift(deadline(t), "cut")) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := withStandby(t, cluster.NodeSpec{MinReplicas: 1})
			if state := valueOf(t, direct(t, c, "n1"), "SELECT sync_state FROM pg_stat_replication"); state != "sync" {
				t.Errorf("the standby is %s", state)
			}
			proves(t, "n1")(c.Master(deadline(t)))
			fault.start(t, c)
			proves(t, "n2 was promoted")(c.AwaitFailover(deadline(t), "n1"))
			if valueOf(t, direct(t, c, "n2"), "pg_is_in_recovery()") != "false" {
				t.Error("n2 is still a standby")
			}
			fault.end(t, c)
			addr, _ := c.NodeAddr("n1")
			stalltest.Until(t, "n1 is read-only", func() bool {
				conn, err := pgx.Connect(deadline(t), pglogin.URL(addr, c.Password())+"&target_session_attrs=read-only")
				return err == nil && conn.Close(deadline(t)) == nil
			})
		})
	}
}

// A cut link answers no keepalive, so the server ends the session and frees its lock.
func TestKeepAlive(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	c := withStandby(t, cluster.NodeSpec{KeepAlive: true})
	const settings = "&tcp_keepalives_idle=1&tcp_keepalives_interval=1&tcp_keepalives_count=1"
	holder := openSession(t, c, func() (string, error) { return c.LinkAddr("w1", "n1") }, settings)
	if valueOf(t, holder, "pg_try_advisory_lock(1)") != "true" {
		t.Fatal("the lock is taken")
	}
	proves(t, "")("", c.Link("w1", "n1").Apply(deadline(t), "cut", cluster.Rule{Drop: true}))
	rival := direct(t, c, "n1")
	stalltest.Until(t, "the lock is free", func() bool { return runtime.GOOS != "linux" || valueOf(t, rival, "pg_try_advisory_lock(1)") == "true" })
}

// The proof of a jump is the time that the server tells. The clock outlasts a restart.
func TestClocksOfOtherServers(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *Cluster{
		"etcd":     linkedEtcd,
		"postgres": func(t *testing.T) *Cluster { return withStandby(t, cluster.NodeSpec{}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := start(t)
			proof, err := c.JumpClock(deadline(t), "n1", time.Hour)
			if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
				if err == nil {
					t.Errorf("a jump on this machine: %s", proof)
				}
				return
			}
			proves(t, "now ahead by 1h0m0s")(proof, err)
			proves(t, "killed")(c.CrashNode(deadline(t), "n1"))
			proves(t, "ready")(c.StartNode(deadline(t), "n1"))
			proves(t, "now ahead by -1h0m0s")(c.JumpClock(deadline(t), "n1", -2*time.Hour))
		})
	}
}
