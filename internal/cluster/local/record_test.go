package local

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// recording is a cluster with a recorded lock L.
type recording struct {
	*testing.T
	*Cluster
	rec  *history.Recorder
	file lockedBuffer    // the output of rec, which observers write to at any time
	kept []history.Event // the events up to the last call of the method events
	seen int             // number of checked events

	clients map[pair]*client
}

// lockedBuffer is a buffer for several goroutines.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

// next returns the next complete line, or nil if there is none yet.
func (l *lockedBuffer) next() []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return bytes.Clone(l.b.Next(bytes.IndexByte(l.b.Bytes(), '\n') + 1))
}

func recorded(t *testing.T, spec cluster.Spec) *recording { return recordedOn(t, open(t), spec) }

func recordedOn(t *testing.T, m *Machine, spec cluster.Spec) *recording {
	t.Helper()
	spec.Lock = "L"
	c, err := m.Up(deadline(t), spec)
	if err != nil {
		t.Fatal(err)
	}
	r := &recording{T: t, Cluster: c, clients: map[pair]*client{}}
	rec, err := history.NewRecorder(&r.file, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = rec.Close() })
	r.rec = rec
	if err := r.Record(deadline(t), rec); err != nil {
		t.Fatal(err)
	}
	return r
}

// do sends a command from a host to a node, and checks the first line of the reply.
func (r *recording) do(host, node, reply, command string) {
	r.Helper()
	c := r.clients[pair{host, node}]
	if c == nil {
		c = dial(r, r.Cluster, host, node)
		r.clients[pair{host, node}] = c
	}
	c.send(strings.Fields(command)...)
	c.expect(reply)
}

// events returns all events so far.
func (r *recording) events() []history.Event {
	if err := r.rec.Flush(); err != nil {
		r.Fatal(err)
	}
	for line := r.file.next(); len(line) > 0; line = r.file.next() {
		var e history.Event
		if err := json.Unmarshal(line, &e); err != nil {
			r.Fatal(err)
		}
		if e.Kind != "" { // the first line is the header
			r.kept = append(r.kept, e)
		}
	}
	return r.kept
}

// changes returns the changes since the last call, such as "n1 set w1 by w1".
func (r *recording) changes() []string {
	r.Drain()
	events := r.events()
	var list []string
	for _, e := range events[r.seen:] {
		if e.Kind != history.Record {
			continue
		}
		text := strings.TrimSpace(e.Node + " " + e.Change.How + " " + e.Owner)
		if e.Host != "" {
			text += " by " + e.Host
		}
		if len(e.Change.Maybe) > 0 {
			text += " maybe by " + strings.Join(e.Change.Maybe, ", ")
		}
		list = append(list, text)
	}
	r.seen = len(events)
	return list
}

func (r *recording) expect(want ...string) {
	r.Helper()
	got := r.changes()
	if r.spec.Nodes[0].Kind != cluster.KindRedis { // Drain does not wait for a slow look at a service that we poll
		stalltest.Eventually(func() bool {
			got = append(got, r.changes()...)
			return len(got) >= len(want)
		})
	}
	if !slices.Equal(got, want) {
		r.Errorf("recorded:\n  %s\nwant:\n  %s", strings.Join(got, "\n  "), strings.Join(want, "\n  "))
	}
}

func TestRecord(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	r := recorded(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}, Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}}})
	r.expect("n1 found")
	r.do("w1", "n1", "+OK", "SET L a NX PX 60000")
	r.expect("n1 set a by w1")
	r.do("w2", "n1", "$-1", "SET L b NX PX 60000")
	r.expect()
	r.do("w1", "n1", ":1", "PEXPIRE L 70000")
	r.expect("n1 extend a by w1")
	r.do("w2", "n1", ":1", "DEL L")
	r.expect("n1 delete a by w2")
	r.do("w2", "n1", ":0", "DEL L")
	r.do("w2", "n1", "+OK", "SET L b PX 20")
	stalltest.Until(t, "the lease has ended", func() bool { return get(t, r.Cluster, "n1", "L") == "" })
	r.do("w1", "n1", "+OK", "SET L c NX PX 60000")
	r.expect("n1 set b by w2", "n1 expire b", "n1 set c by w1")
}

// Each change is in the history before its host gets the reply. The change names the host.
func TestRecordComesBeforeTheReply(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	const hosts, grants = 6, 30
	spec := cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}}
	for i := range hosts {
		spec.Hosts = append(spec.Hosts, cluster.HostSpec{Name: fmt.Sprintf("w%d", i)})
	}
	r := recorded(t, spec)
	const deletes = `if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`
	var all sync.WaitGroup
	for _, h := range spec.Hosts {
		c := dial(t, r.Cluster, h.Name, "n1")
		noteReply := func(owner, how string) {
			r.rec.Add(history.Event{Kind: history.Note, Text: strings.Join([]string{how, owner, h.Name}, " ")})
		}
		all.Go(func() {
			for i := range grants {
				owner := fmt.Sprintf("%s-%d", h.Name, i)
				for reply := "$-1"; reply == "$-1"; { // a rival has the lock
					c.send("SET", "L", owner, "NX", "PX", "60000")
					reply, _ = c.line(stalltest.Patience)
				}
				noteReply(owner, "set")
				c.send("EVAL", deletes, "1", "L", owner)
				c.expect(":1")
				noteReply(owner, "delete")
			}
		})
	}
	all.Wait()
	made, owner := map[string]bool{}, ""
	for _, e := range r.events() {
		switch {
		case e.Kind == history.Note && !made[e.Text]:
			t.Errorf("event %d: the host got the reply to %q before the change was recorded", e.Seq, e.Text)
		case e.Kind == history.Record && e.Change.How != history.ChangeFound:
			made[strings.Join([]string{e.Change.How, e.Owner, e.Host}, " ")] = true
			if free := owner == ""; free != (e.Change.How == history.ChangeSet) || !free && owner != e.Owner {
				t.Errorf("event %d: %s %s, while the owner was %q", e.Seq, e.Change.How, e.Owner, owner)
			}
			owner = ""
			if e.Change.How == history.ChangeSet {
				owner = e.Owner
			}
		}
	}
	if len(made) != 2*grants*hosts {
		t.Errorf("%d changes, expected %d", len(made), 2*grants*hosts)
	}
}

// After each fault, the changes of a server are recorded again.
func TestRecordOverFaults(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	ctx := deadline(t)
	r := recorded(t, cluster.Spec{
		Nodes: []cluster.NodeSpec{{Name: "n1", OwnServer: true}, {Name: "n2", Persistence: cluster.PersistAlways}},
		Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}},
	})
	r.changes()
	reboot := func(node string) {
		t.Helper()
		if _, err := r.CrashNode(ctx, node); err != nil {
			t.Fatal(err)
		}
		if _, err := r.StartNode(ctx, node); err != nil {
			t.Fatal(err)
		}
		r.clients = map[pair]*client{}
	}
	for _, n := range []string{"n1", "n2"} {
		r.do("w1", n, "+OK", "SET L a PX 60000")
		reboot(n)
		r.do("w2", n, ":0", "DEL M")
	}
	r.expect("n1 set a by w1", "n1 found", "n2 set a by w1", "n2 found a")

	r.do("w1", "n1", "+OK", "SET L b PX 60000")
	if _, err := r.Command(ctx, "n1", "REPLICAOF", "127.0.0.1", "1"); err != nil {
		t.Fatal(err)
	}
	r.do("w1", "n1", "-READONLY You can't write against a read only replica.", "DEL L")
	if _, err := r.Command(ctx, "n1", "REPLICAOF", "NO", "ONE"); err != nil {
		t.Fatal(err)
	}
	r.do("w1", "n1", ":1", "DEL L")
	r.expect("n1 set b by w1", "n1 delete b by w1")

	r.do("w1", "n1", "+OK", "SET L c PX 60000")
	if _, err := r.EvictKeys(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	r.expect("n1 set c by w1", "n1 delete c")
}

// A request that a link held changes the lock when it arrives. The record also shows when it was
// sent.
func TestRecordOfLateRequest(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	ctx := deadline(t)
	r := recorded(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}, Hosts: []cluster.HostSpec{{Name: "w1"}, {Name: "w2"}}})
	r.do("w1", "n1", "+OK", "SET L a PX 60000")
	l := r.links[pair{"w1", "n1"}]
	apply(t, l, "late", cluster.Rule{Direction: cluster.Requests})
	late := r.clients[pair{"w1", "n1"}]
	sent := r.rec.Add(history.Event{Kind: history.Note}).Seq
	late.send("DEL", "L")
	stalltest.Until(t, "the link holds it", func() bool { return l.Counts().HeldCommands > 0 })
	r.do("w2", "n1", "+OK", "SET L b PX 60000")
	lift(t, l, "late")
	late.expect(":1")
	r.expect("n1 found", "n1 set a by w1", "n1 set b by w2", "n1 delete b by w1")
	if last := r.events()[len(r.events())-1]; last.Change.Sent != sent || last.Change.After < sent {
		t.Errorf("sent after event %d, done after %d; it was sent after %d: %+v", last.Change.Sent, last.Change.After, sent, last.Change)
	}

	// A stopped server runs the received requests when it resumes, even if their host has left.
	if _, err := r.PauseNode(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	before := l.Counts().RequestBytes
	late.send("SET", "L", "c", "PX", "60000")
	stalltest.Until(t, "it is on its way", func() bool { return l.Counts().RequestBytes > before })
	time.Sleep(50 * time.Millisecond) // the link counts the request before it writes it
	if _, err := l.Reset(ctx); err != nil {
		t.Fatal(err)
	}
	time.Sleep(100 * time.Millisecond)
	if _, err := r.ResumeNode(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the server has run the request", func() bool { return get(t, r.Cluster, "n1", "L") == "c" })
	r.expect("n1 set c by w1")
}

// The observer does not count as a replica for min-replicas-to-write and WAIT.
func TestObserverIsNotCounted(t *testing.T) {
	t.Parallel()
	ctx := deadline(t)
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}, Hosts: []cluster.HostSpec{{Name: "w1"}}, Lock: "L"})
	for _, s := range []string{"min-replicas-to-write", "min-replicas-max-lag"} {
		if _, err := c.Command(ctx, "n1", "CONFIG", "SET", s, 1); err != nil {
			t.Fatal(err)
		}
	}
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	c.group.Nodes[0].MinReplicas = 1
	if err := c.Record(ctx, rec); err != nil {
		t.Fatal(err)
	}
	w := dial(t, c, "w1", "n1")
	for start := time.Now(); time.Since(start) < 3500*time.Millisecond; time.Sleep(time.Millisecond) {
		w.send("SET", "L", "a")
		w.expect("-NOREPLICAS Not enough good replicas to write.")
	}
	if _, err := c.Command(ctx, "n1", "CONFIG", "SET", "min-replicas-to-write", 0); err != nil {
		t.Fatal(err)
	}
	w.send("SET", "L", "a")
	w.expect("+OK")
	w.send("WAIT", "1", "50")
	w.expect(":0")
}

// The record shows the end of a lease in real time, even if the server's clock was set.
func TestRecordOfClocks(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	for _, way := range []string{clock.ByFaketime, clock.ByShift} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			m := open(t)
			if way == clock.ByShift {
				m.clocks = clock.Method{}
			}
			r := recordedOn(t, m, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1", Clock: true}}, Hosts: []cluster.HostSpec{{Name: "w1"}}})
			lease := stalltest.Lease(5 * time.Second)
			var slowest time.Duration // a lease runs while its change is on the way to the record
			set := func() {
				sent := time.Now()
				r.do("w1", "n1", "+OK", fmt.Sprint("SET L a PX ", lease.Milliseconds()))
				slowest = max(slowest, time.Since(sent))
			}
			for _, by := range []time.Duration{time.Hour, -time.Minute} {
				set()
				jump(t, r.Cluster, by)
				r.do("w1", "n1", "+PONG", "PING")
			}
			set()
			r.expect("n1 found", "n1 set a by w1", "n1 expire a", "n1 set a by w1", "n1 extend a by w1")
			for _, e := range r.events() {
				if left := e.Change.Until - e.T; e.Change.Until != 0 && (left > lease+time.Millisecond || left < lease-lease/50-slowest) {
					t.Errorf("event %d: %s: %s are left, want %s", e.Seq, e.Change.How, left, lease)
				}
			}
		})
	}
}

// A failover disconnects the observers. Still, the records of both masters have no gap.
func TestRecordOverFailovers(t *testing.T) {
	testtier.In(t, testtier.CI)
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), stalltest.Patience)
	defer cancel()
	r := recorded(t, groupSpec("w1"))
	old := master(t, r.Cluster)
	r.do("w1", old, "+OK", "SET L a PX 60000")
	stalltest.Until(t, "the replicas have it", func() bool { return get(t, r.Cluster, "n2", "L") == "a" && get(t, r.Cluster, "n3", "L") == "a" })
	for try := 1; ; try++ {
		var err error
		stall := stalltest.During(func() {
			if _, err := r.Command(ctx, "s1", "SENTINEL", "FAILOVER", cluster.Service); err != nil && try == 1 {
				t.Fatal(err)
			}
			brief, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			_, err = r.AwaitFailover(brief, old)
		})
		if err == nil {
			break
		}
		if stall == 0 || ctx.Err() != nil {
			t.Fatal(err)
		}
		t.Logf("the failover is repeated, because the machine stalled for %v: %v", stall, err) // a Sentinel then gives up
	}
	second := master(t, r.Cluster)
	r.do("w1", second, "+OK", "SET L b PX 60000")
	stalltest.Until(t, "the old master has it", func() bool { return get(t, r.Cluster, old, "L") == "b" })
	if _, err := r.CrashNode(ctx, second); err != nil {
		t.Fatal(err)
	}
	if _, err := r.AwaitFailover(ctx, second); err != nil {
		t.Fatal(err)
	}
	third := master(t, r.Cluster)
	r.clients = map[pair]*client{} // a server also closes the connections of clients when its role changes
	r.do("w1", third, ":1", "DEL L")
	if _, err := r.StartNode(ctx, second); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the restarted node has the data of the new master", func() bool { return get(t, r.Cluster, second, "L") == "" })
	stalltest.Until(t, "the lock is free in the record of each node", func() bool {
		r.Drain()
		owners := map[string]string{}
		for _, e := range r.events() {
			owners[e.Node] = e.Owner
			if e.Change.How == history.ChangeDelete || e.Owner == "" {
				delete(owners, e.Node)
			}
		}
		return len(owners) == 0
	})
	var byHosts []string
	for _, e := range r.events() {
		if e.Change.How == history.ChangeBlind {
			t.Errorf("event %d: the record of %s has a gap", e.Seq, e.Node)
		}
		if e.Host != "" {
			byHosts = append(byHosts, strings.Join([]string{e.Node, e.Change.How, e.Owner}, " "))
		}
	}
	if want := []string{old + " set a", second + " set b", third + " delete b"}; !slices.Equal(byHosts, want) {
		t.Errorf("the hosts have done %q, want %q", byHosts, want)
	}
}

// If a server forbids replication, Record returns an error at once.
func TestRecordNeedsAStream(t *testing.T) {
	t.Parallel()
	c := up(t, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}, Lock: "L"})
	if _, err := c.Command(deadline(t), "n1", "ACL", "SETUSER", "default", "-psync"); err != nil {
		t.Fatal(err)
	}
	rec, err := history.NewRecorder(io.Discard, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	defer rec.Close()
	if err := c.Record(deadline(t), rec); err == nil || !strings.Contains(err.Error(), "node n1: cannot record the lock: the server must") {
		t.Errorf("got %v, want an error about the missing stream", err)
	}
}
