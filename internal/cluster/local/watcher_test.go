package local

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jackc/pgx/v5"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	natslock "lockchaos/internal/client/locks/nats"
	"lockchaos/internal/cluster"
	"lockchaos/internal/protocol/pglogin"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

func threeNodes(kind string) []cluster.NodeSpec {
	return []cluster.NodeSpec{{Name: "n1", Kind: kind}, {Name: "n2", Kind: kind}, {Name: "n3", Kind: kind}}
}

// The client with the oldest key has the lock. Changes are recorded even while a member is down.
func TestRecordEtcd(t *testing.T) {
	testtier.In(t, testtier.CI)
	r := recorded(t, cluster.Spec{Nodes: threeNodes("etcd"), Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}}})
	ctx := deadline(t)
	var ends []string
	for _, n := range []string{"n2", "n3"} {
		if _, err := r.Link("w1", n).Probe(ctx); err != nil {
			t.Error(err)
		}
		ends = append(ends, r.links[pair{"w1", n}].Addr())
	}
	c, err := clientv3.New(clientv3.Config{Endpoints: ends, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	leases := map[string]clientv3.LeaseID{}
	put := func(key string) {
		t.Helper()
		l, err := c.Grant(ctx, 60)
		if err == nil {
			_, err = c.Put(ctx, key, "", clientv3.WithLease(l.ID))
		}
		if err != nil {
			t.Fatal(err)
		}
		leases[key] = l.ID
	}
	remove := func(key string) {
		t.Helper()
		if _, err := c.Delete(ctx, key); err != nil {
			t.Fatal(err)
		}
	}
	control := func(do func(context.Context, string) (string, error), node, proof string) {
		t.Helper()
		if got, err := do(ctx, node); err != nil || !strings.Contains(got, proof) {
			t.Fatalf("proof %q, %v, want %q", got, err, proof)
		}
	}
	r.expect("n1 found")
	put("other/key")
	put("L/a")
	put("L/b") // this client waits for the lock
	r.expect("n1 set L/a")
	remove("L/a")
	r.expect("n1 delete L/a maybe by w1, w2", "n1 set L/b")
	if _, err := c.Revoke(ctx, leases["L/b"]); err != nil {
		t.Fatal(err)
	}
	r.expect("n1 expire L/b")
	control(r.CrashNode, "n1", "signal: killed")
	put("L/c")
	r.expect("n1 set L/c")
	control(r.StartNode, "n1", "ready")
	control(r.PauseNode, "n1", "process state T")
	remove("L/c")
	r.expect("n1 delete L/c maybe by w1, w2")
	control(r.ResumeNode, "n1", "process state")
}

// A lock in NATS has an owner and a lease. Changes are recorded even while a member is down.
func TestRecordNATS(t *testing.T) {
	testtier.In(t, testtier.CI)
	ttl := stalltest.Lease(2 * time.Second)
	r := recorded(t, cluster.Spec{Nodes: threeNodes("nats-server"), Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}}, TTL: ttl})
	ctx := deadline(t)
	if _, err := r.Link("w1", "n1").Probe(ctx); err != nil {
		t.Error(err)
	}
	conn, err := nats.Connect(r.links[pair{"w1", "n1"}].Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	bucket, err := js.KeyValue(ctx, natslock.Bucket)
	if err != nil {
		t.Fatal(err)
	}
	create := func(owner string) uint64 {
		t.Helper()
		revision, err := bucket.Create(ctx, "L", []byte(owner))
		for errors.Is(err, jetstream.ErrNoStreamResponse) && ctx.Err() == nil { // the members must elect a leader first
			time.Sleep(50 * time.Millisecond)
			revision, err = bucket.Create(ctx, "L", []byte(owner))
		}
		if err != nil {
			t.Fatal(err)
		}
		return revision
	}
	r.expect("n1 found")
	revision := create("a")
	r.expect("n1 set a")
	if revision, err = bucket.Update(ctx, "L", []byte("a"), revision); err != nil {
		t.Fatal(err)
	}
	r.expect("n1 extend a")
	if err := bucket.Delete(ctx, "L", jetstream.LastRevision(revision)); err != nil {
		t.Fatal(err)
	}
	r.expect("n1 delete a maybe by w1, w2")
	create("b")
	r.expect("n1 set b")
	r.expect("n1 expire b")

	status, err := bucket.Status(ctx)
	if err != nil {
		t.Fatal(err)
	}
	follower := "n2"
	if status.(*jetstream.KeyValueBucketStatus).StreamInfo().Cluster.Leader == follower {
		follower = "n3"
	}
	if _, err := r.CrashNode(ctx, follower); err != nil {
		t.Fatal(err)
	}
	create("c")
	r.expect("n1 set c") // the observer may have to connect again
	if _, err := r.StartNode(ctx, follower); err != nil {
		t.Error(err)
	}
}

// The client with the oldest child of a ZooKeeper node has the lock. The child's data can name the
// host. Changes are recorded even while a member is down.
func TestRecordZooKeeper(t *testing.T) {
	testtier.In(t, testtier.Long)
	r := recorded(t, cluster.Spec{Nodes: threeNodes("zookeeper"), Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}}})
	ctx := deadline(t)
	connect := func(node string, session time.Duration) *zk.Conn {
		t.Helper()
		if _, err := r.Link("w1", node).Probe(ctx); err != nil {
			t.Error(err)
		}
		c, _, err := zk.Connect([]string{r.links[pair{"w1", node}].Addr()}, session, zk.WithLogInfo(false))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		return c
	}
	create := func(c *zk.Conn, path, data string, flags int32) string {
		t.Helper()
		name, err := c.Create(path, []byte(data), flags, zk.WorldACL(zk.PermAll))
		if err != nil {
			t.Fatal(err)
		}
		return name
	}
	remove := func(c *zk.Conn, name string) {
		t.Helper()
		if err := c.Delete(name, -1); err != nil {
			t.Fatal(err)
		}
	}
	const child = zk.FlagEphemeral | zk.FlagSequence
	c1, c2 := connect("n2", time.Minute), connect("n3", stalltest.Lease(time.Second))
	create(c1, "/L", "", 0)
	create(c1, "/Lother", "", 0)
	r.expect("n1 found")
	a := create(c1, "/L/a-", "w1", child)
	create(c2, "/L/b-", "w2", child) // waits
	c := create(c1, "/L/c-", "", child)
	r.expect("n1 set a-0000000000 by w1")
	remove(c1, a)
	r.expect("n1 delete a-0000000000 by w1", "n1 set b-0000000001 by w2")
	if err := r.Link("w1", "n3").Apply(ctx, "cut", cluster.Rule{Drop: true, Direction: cluster.Both}); err != nil {
		t.Fatal(err)
	}
	r.expect("n1 expire b-0000000001", "n1 set c-0000000002")
	for _, step := range []func(context.Context, string) (string, error){r.CrashNode, r.StartNode} {
		if _, err := step(ctx, "n1"); err != nil { // n1 is never the first leader
			t.Fatal(err)
		}
		remove(c1, c)
		r.expect("n1 delete " + c[len("/L/"):] + " maybe by w1, w2")
		c = create(c1, "/L/d-", "", child)
		r.expect("n1 set " + c[len("/L/"):])
	}
}

// A Lease names its holder. The record also names the host that wrote the Lease. A Lease survives a
// kill of the API server.
func TestRecordLease(t *testing.T) {
	testtier.In(t, testtier.Lease)
	r := recorded(t, cluster.Spec{
		Nodes: []cluster.NodeSpec{{Name: "n1", Kind: "kube-apiserver"}}, Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}}, LockKey: "lease",
	})
	ctx := deadline(t)
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	write := func(host, method, name, holder string) {
		t.Helper()
		url := "https://" + r.links[pair{host, "n1"}].Addr() + "/apis/coordination.k8s.io/v1/namespaces/default/leases" + name
		now := time.Now().UTC().Format("2006-01-02T15:04:05.000000Z")
		body := fmt.Sprintf(`{"metadata": {"name": "lease"}, "spec": {"holderIdentity": %q, "leaseDurationSeconds": 1, "acquireTime": %q, "renewTime": %q}}`, holder, now, now)
		q, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		q.Header = http.Header{"Authorization": {"Bearer " + r.Password()}, "User-Agent": {host}, "Content-Type": {"application/json"}}
		if method == http.MethodPatch {
			q.Header.Set("Content-Type", "application/merge-patch+json")
		}
		reply, err := client.Do(q)
		if err != nil {
			t.Fatal(err)
		}
		defer reply.Body.Close()
		if text, _ := io.ReadAll(reply.Body); reply.StatusCode >= 300 {
			t.Fatalf("%s %s: %s", method, url, text)
		}
	}
	write("w1", http.MethodPost, "", "a")
	r.expect("n1 found", "n1 set a by w1")
	write("w1", http.MethodPatch, "/lease", "a") // renews
	write("w2", http.MethodPatch, "/lease", "")
	r.expect("n1 delete a by w2")
	write("w2", http.MethodPatch, "/lease", "b")
	time.Sleep(time.Second)
	write("w1", http.MethodPatch, "/lease", "c")
	r.expect("n1 set b by w2", "n1 expire b", "n1 set c by w1")
	for _, step := range []func(context.Context, string) (string, error){r.PauseNode, r.ResumeNode, r.CrashNode, r.StartNode} {
		if _, err := step(ctx, "n1"); err != nil {
			t.Fatal(err)
		}
	}
	write("w1", http.MethodPatch, "/lease", "")
	r.expect("n1 delete c by w1")
}

// An advisory lock ends when it is released, when its session ends, and when its server ends.
func TestRecordAdvisoryLock(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	m, err := postgresMachine()
	if err != nil {
		t.Fatal(err)
	}
	r := recordedOn(t, m, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Kind: cluster.KindPostgres}}, Hosts: []cluster.HostSpec{{Name: "w1"}}})
	ctx := deadline(t)
	var process string
	connect := func() *pgx.Conn {
		t.Helper()
		c, err := pgx.Connect(ctx, pglogin.URL(r.links[pair{"w1", "n1"}].Addr(), r.Password()))
		if err == nil {
			err = c.QueryRow(ctx, "SELECT pg_backend_pid()::text").Scan(&process)
		}
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	do := func(c *pgx.Conn, sql string) {
		t.Helper()
		if _, err := c.Exec(ctx, sql); err != nil {
			t.Fatal(err)
		}
	}
	want := func(changes ...string) {
		t.Helper()
		for i := range changes {
			changes[i] = strings.ReplaceAll(changes[i], "PID", process)
		}
		r.expect(changes...)
	}
	want("n1 found")
	c := connect()
	do(c, "SELECT pg_advisory_lock(1)")
	want("n1 set PID")
	do(c, "SELECT pg_advisory_unlock(1)")
	want("n1 delete PID maybe by w1")
	do(c, "SELECT pg_advisory_lock(1)")
	want("n1 set PID")
	// The observer must not look between the end of the lock and the end of its session, so its query waits meanwhile.
	blocker, onlooker := direct(t, r.Cluster, "n1"), direct(t, r.Cluster, "n1")
	do(blocker, "BEGIN; LOCK TABLE pg_locks")
	if err := c.Close(ctx); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the session has ended", func() bool {
		return valueOf(t, onlooker, "EXISTS (SELECT FROM pg_stat_activity WHERE pid = "+process+")") == "false"
	})
	do(blocker, "COMMIT")
	want("n1 expire PID")
	do(connect(), "SELECT pg_advisory_lock(1)")
	want("n1 set PID")
	for _, step := range []func(context.Context, string) (string, error){r.CrashNode, r.StartNode} {
		if _, err := step(ctx, "n1"); err != nil {
			t.Fatal(err)
		}
	}
	var after []string // the session of the owner may end shortly before the server
	for !slices.Contains(after, "n1 found") && ctx.Err() == nil {
		after = append(after, r.changes()...)
	}
	// The server removes the lock of a session a moment before the session. This can look like a release.
	ended := []string{"n1 expire " + process, "n1 delete " + process + " maybe by w1"}
	if got := slices.DeleteFunc(after, func(s string) bool { return slices.Contains(ended, s) }); !slices.Equal(got, []string{"n1 found"}) {
		t.Errorf("changes after a crash: %v", got)
	}
}
