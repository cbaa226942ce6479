package local

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/postgres"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/protocol/pglogin"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

var pgSpec = cluster.Spec{
	Nodes: []cluster.NodeSpec{{Name: "n1"}, {Name: cluster.Resource, Kind: cluster.KindPostgres}},
	Hosts: []cluster.HostSpec{{Name: "w1"}},
}

// postgresMachine is shared by most PostgreSQL tests, because its first server takes a second and
// later ones less.
var postgresMachine = sync.OnceValues(func() (*Machine, error) {
	m, err := Open(context.Background())
	if err == nil {
		postgresOpened = m
		err = m.PreparePostgres(context.Background()) // outside the deadline of a test
	}
	return m, err
})

// postgresOpened is closed after the tests; nil if no test used it.
var postgresOpened *Machine

// openPublic opens a machine in a directory that other users can enter, unlike the usual test
// directories.
func openPublic(tb testing.TB) *Machine {
	tb.Helper()
	testtier.Needs(tb, testtier.Redis, testtier.Postgres)
	m, err := openIn(publicDir(tb))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := m.Close(); err != nil {
			tb.Error("close:", err)
		}
	})
	return m
}

func publicDir(tb testing.TB) string {
	tb.Helper()
	testtier.Needs(tb, testtier.Redis, testtier.Postgres)
	dir := tb.TempDir()
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil {
		tb.Fatal(err)
	}
	return dir
}

func upPostgres(tb testing.TB) *Cluster {
	tb.Helper()
	m, err := postgresMachine()
	if err != nil {
		tb.Fatal(err)
	}
	c, err := m.Up(deadline(tb), pgSpec)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := c.Close(); err != nil {
			tb.Error("close:", err)
		}
	})
	return c
}

// sql runs a query on a server over its own connection.
func sql(ctx context.Context, url, text string) (string, error) {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return "", err
	}
	defer conn.Close(ctx)
	var s string
	err = conn.QueryRow(ctx, text).Scan(&s)
	return s, err
}

// addresses returns two URLs of the server: the direct one, and the one through the link.
func addresses(tb testing.TB, c *Cluster) (direct, linked string) {
	tb.Helper()
	direct, err := c.NodeAddr(cluster.Resource)
	if err != nil {
		tb.Fatal(err)
	}
	if linked, err = c.LinkAddr("w1", cluster.Resource); err != nil {
		tb.Fatal(err)
	}
	return pglogin.URL(direct, c.Password()), pglogin.URL(linked, c.Password())
}

// processesOf returns the pids of the server and its children.
func processesOf(tb testing.TB, c *Cluster) []int {
	tb.Helper()
	pid := c.group.Find(cluster.Resource).Server.(*postgres.Node).Proc.Pid
	pids, err := process.ChildrenOf(pid)
	if err != nil || len(pids) < 3 {
		tb.Fatalf("children of the server: %v, %v", pids, err)
	}
	return append(pids, pid)
}

func segmentOf(tb testing.TB, dir string) int {
	tb.Helper()
	id := postgres.ReadPostmaster(dir).Shmid
	if !segmentExists(id) {
		tb.Fatalf("the server has no shared memory: segment %d", id)
	}
	return id
}

func segmentExists(id int) bool {
	var seg unix.SysvShmDesc
	_, err := unix.SysvShmCtl(id, unix.IPC_STAT, &seg)
	return err == nil
}

// A node has our settings, a pause stops all its backends, and it works again after a crash.
func TestPostgresNode(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	c := upPostgres(t)
	ctx := deadline(t)
	direct, linked := addresses(t, c)
	for setting, want := range map[string]string{"synchronous_commit": "on", "fsync": "off", "shared_buffers": "16MB", "listen_addresses": "127.0.0.1"} {
		if got, err := sql(ctx, linked, "SHOW "+setting); got != want {
			t.Errorf("%s is %q, want %q: %v", setting, got, want, err)
		}
	}
	conn, err := pgx.Connect(ctx, direct) // a pause must also stop the backend of this connection
	if err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Exec(ctx, "CREATE TABLE kept AS SELECT 'kept' AS v"); err != nil {
		t.Fatal(err)
	}
	proof, err := c.PauseNode(ctx, cluster.Resource)
	if err != nil || !strings.HasPrefix(proof, "process state T") || !strings.Contains(proof, "children") {
		t.Fatal(proof, err)
	}
	short, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	if _, err := conn.Exec(short, "SELECT 1"); !errors.Is(err, context.DeadlineExceeded) {
		t.Error("a stopped backend answers:", err)
	}
	if _, err := c.Link("w1", cluster.Resource).Probe(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Error("a stopped server answers:", err)
	}
	if proof, err := c.ResumeNode(ctx, cluster.Resource); err != nil || strings.Contains(proof, "state T") {
		t.Fatal(proof, err)
	}
	if _, err := c.Link("w1", cluster.Resource).Probe(ctx); err != nil {
		t.Error(err)
	}
	crashAndStart(t, c, direct, linked)
	if _, err := c.Command(ctx, cluster.Resource, "PING"); err == nil || !strings.Contains(err.Error(), "PostgreSQL") {
		t.Error("a Redis command:", err)
	}
}

func crashAndStart(t *testing.T, c *Cluster, direct, linked string) {
	t.Helper()
	ctx := deadline(t)
	if proof, err := c.StartNode(ctx, cluster.Resource); err == nil {
		t.Error("started while it runs:", proof)
	}
	pids := processesOf(t, c)
	proof, err := c.CrashNode(ctx, cluster.Resource)
	if err != nil || !strings.HasPrefix(proof, "signal: killed") || !strings.HasSuffix(proof, "connect refused") {
		t.Fatal(proof, err)
	}
	for _, pid := range pids {
		if !gone(pid) {
			t.Errorf("process %d has outlived the crash", pid)
		}
	}
	if _, err := c.CrashNode(ctx, cluster.Resource); !errors.Is(err, process.ErrEnded) {
		t.Error("crashed twice:", err)
	}
	if _, err := c.PauseNode(ctx, cluster.Resource); !errors.Is(err, process.ErrEnded) {
		t.Error("stopped after its end:", err)
	}
	if proof, err := c.StartNode(ctx, cluster.Resource); err != nil || !strings.Contains(proof, "→") {
		t.Fatal(proof, err)
	}
	if got, err := sql(ctx, linked, "SELECT v FROM kept"); got != "kept" {
		t.Errorf("after the restart %q, %v", got, err)
	}
	if now, _ := addresses(t, c); now != direct {
		t.Errorf("the address is %s, and was %s", now, direct)
	}
}

// Closing a cluster removes its server, whatever the server's state is.
func TestPostgresClose(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	for _, state := range []string{"running", "stopped", "crashed"} {
		ctx := deadline(t)
		c := upPostgres(t)
		var err error
		pids, id := processesOf(t, c), segmentOf(t, c.group.Find(cluster.Resource).Server.(*postgres.Node).Dir)
		switch state {
		case "stopped":
			_, err = c.PauseNode(ctx, cluster.Resource)
		case "crashed":
			_, err = c.CrashNode(ctx, cluster.Resource)
		}
		if err := errors.Join(err, c.Close(), c.Close()); err != nil {
			t.Errorf("%s: %v", state, err)
		}
		for _, pid := range pids {
			if !gone(pid) {
				t.Errorf("%s: process %d is left", state, pid)
			}
		}
		if segmentExists(id) {
			t.Errorf("%s: shared memory segment %d is left", state, id)
		}
		if _, err := os.Stat(c.dir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s: %s is left: %v", state, c.dir, err)
		}
		if _, err := c.NodeAddr(cluster.Resource); err == nil {
			t.Errorf("%s: a closed node has an address", state)
		}
	}
}

// playPostgres is a harness with a PostgreSQL node, which is stopped on request. It prints the pids
// and waits to be killed.
func playPostgres() {
	m, err := openIn(os.Getenv(baseVariable))
	if err != nil {
		panic(err)
	}
	if err := m.PreparePostgres(context.Background()); err != nil {
		panic(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	c, err := m.Up(ctx, pgSpec)
	if err != nil {
		panic(err)
	}
	n := c.group.Find(cluster.Resource).Server.(*postgres.Node)
	pids, err := awaitChildren(ctx, n.Proc.Pid)
	if err == nil && os.Getenv(stoppedVariable) != "" {
		_, err = c.PauseNode(ctx, cluster.Resource)
	}
	if err == nil && os.Getenv(stoppedVariable) == "" {
		_, err = sql(ctx, pglogin.URL(n.Port.Addr(), c.Password()), "SELECT 'it works'")
	}
	if err != nil {
		panic(err)
	}
	_ = json.NewEncoder(os.Stdout).Encode(pgReport{append(pids, n.Proc.Pid), postgres.ReadPostmaster(n.Dir).Shmid})
	if os.Getenv(endVariable) != "" {
		if err := m.Close(); err != nil {
			panic(err)
		}
		return
	}
	select {}
}

// awaitChildren returns the children of a server as soon as each has its own process group. If a
// child were stopped earlier, it would end with the server: the kernel sends SIGHUP to the stopped
// processes in the server's group. awaitChildren also waits until the backend that set the password
// has ended.
func awaitChildren(ctx context.Context, server int) (pids []int, err error) {
	err = process.Poll(ctx, func() (bool, error) {
		if pids, err = process.ChildrenOf(server); err != nil {
			return false, err
		}
		hasOwnGroup := func(pid int) bool {
			title, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // after an error, the process has ended
			st, err := process.StatOf(pid)
			return err == nil && st.Group == pid && !bytes.Contains(title, []byte("127.0.0.1(")) && len(title) > 0
		}
		return len(pids) > 0 && !slices.ContainsFunc(pids, func(pid int) bool { return !hasOwnGroup(pid) }), nil
	})
	return pids, err
}

type pgReport struct {
	PIDs    []int
	Segment int
}

const (
	stoppedVariable = "LOCKCHAOS_TEST_STOPPED"
	endVariable     = "LOCKCHAOS_TEST_END"
)

func init() { parts["postgres"] = playPostgres }

// When a harness is killed, its server ends, too. The next harness kills the processes that were
// stopped at that time.
func TestPostgresOfKilledHarness(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	for _, stopped := range []string{"", "yes"} {
		base := publicDir(t)
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), partVariable+"=postgres", baseVariable+"="+base, stoppedVariable+"="+stopped)
		report := startPart(t, cmd)
		if err := cmd.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
		if stopped == "" {
			for _, pid := range report.PIDs {
				stalltest.Until(t, "the server is gone", func() bool { return gone(pid) })
			}
		} else if gone(report.PIDs[0]) {
			t.Error("a stopped process has ended, so the sweep cannot be tested")
		}
		m, err := openIn(base)
		if err != nil {
			t.Fatal(err)
		}
		for _, pid := range report.PIDs {
			if !gone(pid) {
				t.Errorf("process %d is left", pid)
			}
		}
		if segmentExists(report.Segment) {
			t.Errorf("shared memory segment %d is left", report.Segment)
		}
		if err := m.Close(); err != nil {
			t.Error(err)
		}
		if left, _ := os.ReadDir(base); len(left) != 0 {
			t.Errorf("left in the base directory: %v", left)
		}
	}
}

func startPart(t *testing.T, cmd *exec.Cmd) pgReport {
	t.Helper()
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	var r pgReport
	if err := json.NewDecoder(out).Decode(&r); err != nil {
		_ = cmd.Wait()
		t.Fatalf("the other harness printed no report: %v\n%s", err, said.String())
	}
	go io.Copy(io.Discard, out)
	return r
}

// If the test does not run as root, the server runs as the user of the test.
func TestPostgresAsOtherUser(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	base := publicDir(t)
	cmd := exec.Command(os.Args[0])
	if os.Getuid() == 0 {
		const nobody = 65534
		program := filepath.Join(base, "test") // other users cannot enter the directory of the test binary
		// No other test may fork during the copy: until its exec, the child would hold the copy
		// open for writing, and Linux does not run such a file.
		syscall.ForkLock.RLock()
		err := postgres.CopyFile(os.Args[0], program)
		syscall.ForkLock.RUnlock()
		if err := errors.Join(err, os.Chmod(program, 0o755), os.Chown(base, nobody, nobody)); err != nil {
			t.Fatal(err)
		}
		base = filepath.Join(base, "work")
		cmd = exec.Command(program)
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		cmd.Dir = "/"
	}
	cmd.Env = append(os.Environ(), partVariable+"=postgres", baseVariable+"="+base, endVariable+"=yes")
	report := startPart(t, cmd)
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
	for _, pid := range report.PIDs {
		if !gone(pid) {
			t.Errorf("process %d is left", pid)
		}
	}
	if segmentExists(report.Segment) {
		t.Errorf("shared memory segment %d is left", report.Segment)
	}
	if left, err := os.ReadDir(base); err != nil || len(left) != 0 {
		t.Errorf("left in the base directory: %v %v", left, err)
	}
}

func TestNoPostgres(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Setenv(postgres.Variable, t.TempDir())
	m := open(t)
	_, err := m.Up(context.Background(), pgSpec)
	if !errors.Is(err, postgres.ErrNoPostgres) || !strings.Contains(err.Error(), "make deps") || !strings.Contains(err.Error(), postgres.Variable) {
		t.Error(err)
	}
	if _, err := m.PostgresVersion(context.Background()); !errors.Is(err, postgres.ErrNoPostgres) {
		t.Error(err)
	}
	// Without PostgreSQL, a machine can still run other servers.
	if _, err := m.Up(context.Background(), cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}}); err != nil {
		t.Error(err)
	}
	if left, _ := filepath.Glob(filepath.Join(m.Dir(), "postgres*")); len(left) > 0 {
		t.Errorf("made although PostgreSQL is missing: %v", left)
	}
}

func TestPostgresVersion(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	v, err := open(t).PostgresVersion(context.Background())
	if err != nil || !strings.HasPrefix(v, "postgres (PostgreSQL) ") {
		t.Errorf("%q %v", v, err)
	}
	for dir, want := range map[string]float64{"/usr/lib/postgresql/15/bin": 15, "/usr/lib/postgresql/9.6/bin": 9.6, "/opt/x/bin": 0} {
		if got := postgres.MajorOf(dir); got != want {
			t.Errorf("%s has version %v, want %v", dir, got, want)
		}
	}
}

// If the server's user cannot enter a directory, the error names the directory. If the test does
// not run as root, the server runs as the test's user, who can enter all directories.
func TestPostgresShutOut(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	m := open(t) // only the user of the test can enter its directory
	_, err := m.Up(deadline(t), pgSpec)
	if os.Getuid() != 0 {
		if err != nil {
			t.Error(err)
		}
		return
	}
	if !errors.Is(err, postgres.ErrCannotRun) || !strings.Contains(err.Error(), "TMPDIR") || !strings.Contains(err.Error(), "drwx------") {
		t.Error(err)
	}
}

// The link to a PostgreSQL server holds, drops, delays and resets like a link to Redis.
func TestPostgresLink(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	c := upPostgres(t)
	ctx := deadline(t)
	_, linked := addresses(t, c)
	link := c.Link("w1", cluster.Resource)
	conn, err := pgx.Connect(ctx, linked)
	if err != nil {
		t.Fatal(err)
	}
	ask := func() error { _, err := conn.Exec(ctx, "SELECT 1"); return err }

	if err := link.Apply(ctx, "one", cluster.Rule{Commands: []string{"SELECT"}}); err == nil || !strings.Contains(err.Error(), "PostgreSQL") {
		t.Error("a rule with commands:", err)
	}
	for _, direction := range []cluster.Direction{cluster.Requests, cluster.Replies} {
		before := link.Counts()
		if err := link.Apply(ctx, "hold", cluster.Rule{Direction: direction}); err != nil {
			t.Fatal(err)
		}
		done := make(chan error, 1)
		go func() { done <- ask() }()
		stalltest.Until(t, "bytes are held", func() bool { return link.Counts().HeldBytes > before.HeldBytes })
		if now := link.Counts(); now.ReplyBytes != before.ReplyBytes {
			t.Errorf("%s: %d bytes of replies have come through", direction, now.ReplyBytes-before.ReplyBytes)
		}
		if err := errors.Join(link.Lift(ctx, "hold"), <-done); err != nil {
			t.Error(direction, err)
		}
	}
	start := time.Now()
	if err := errors.Join(link.Delay(ctx, "slow", 20*time.Millisecond, 0), ask(), link.Undelay(ctx, "slow")); err != nil {
		t.Error(err)
	}
	if took := time.Since(start); took < 40*time.Millisecond {
		t.Errorf("with a delay of 20 ms each way it took %s", took)
	}
	if n, err := link.Reset(ctx); n != 1 || err != nil {
		t.Errorf("%d connections reset, %v", n, err)
	}
	if err := ask(); err == nil {
		t.Error("an answer over a connection that was reset")
	}
	cutOff(t, link, linked)
}

func cutOff(t *testing.T, link cluster.Link, addr string) {
	t.Helper()
	ctx := deadline(t)
	if err := link.Apply(ctx, "cut", cluster.Rule{Drop: true}); err != nil {
		t.Fatal(err)
	}
	short, cancel := context.WithTimeout(ctx, 30*time.Millisecond)
	defer cancel()
	if _, err := link.Probe(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Error("a cut link answers:", err)
	}
	if err := link.Lift(ctx, "cut"); err != nil {
		t.Error(err)
	}
	if _, err := link.Probe(ctx); err != nil {
		t.Error(err)
	}
	if got, err := sql(ctx, addr, "SELECT 'whole'"); got != "whole" {
		t.Error(got, err)
	}
}

// A probe accepts only the reply of a PostgreSQL server.
func TestProbeOfOtherServer(t *testing.T) {
	t.Parallel()
	ln, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	go func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			_, _ = io.WriteString(c, "+PONG\r\n")
			_ = c.Close()
		}
	}()
	if err := postgres.AskForTLS(deadline(t), "", ln.Addr().String()); err == nil {
		t.Error("a probe accepted +PONG")
	}
}

// BenchmarkPostgres measures the time to create the template, and the time to start and close a
// node.
func BenchmarkPostgres(b *testing.B) {
	m := openPublic(b)
	ctx := context.Background()
	start := time.Now()
	if _, err := m.template.Get(ctx); err != nil {
		b.Fatal(err)
	}
	b.Logf("initdb: %s", time.Since(start))
	for b.Loop() {
		c, err := m.Up(ctx, cluster.Spec{Nodes: pgSpec.Nodes[1:]})
		if err != nil {
			b.Fatal(err)
		}
		if err := c.Close(); err != nil {
			b.Fatal(err)
		}
	}
}
