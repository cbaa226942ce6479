package advise

import (
	"context"
	"crypto/rand"
	"io"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/cluster/local/postgres"
	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/testkit/stalltest"
)

// plainCluster runs PostgreSQL without the code that chaos uses for its faults, so that it is an independent witness.
// Each server listens on a Unix socket in dir. Its port only names that socket.
type plainCluster struct {
	t                  *testing.T
	bin, dir, password string
	user               *syscall.Credential // nil unless we are root, which PostgreSQL refuses
	servers            int
	primary            atomic.Pointer[plainServer]
}

type plainServer struct {
	*plainCluster
	port string // also the name of its data directory
	kill func()
}

func startPlainCluster(t *testing.T) *plainCluster {
	runtime.LockOSThread() // the servers die with the thread that has started them
	bin, err := postgres.Find()
	must(t, err)
	dir, err := os.MkdirTemp("", "plain") // the user postgres cannot enter t.TempDir
	must(t, err)
	t.Cleanup(func() { must(t, postgres.ReleaseServers(dir)); must(t, os.RemoveAll(dir)) })
	c := &plainCluster{t: t, bin: bin, dir: dir, password: rand.Text()}
	if os.Getuid() == 0 {
		u, err := user.Lookup("postgres")
		must(t, err)
		uid, _ := strconv.Atoi(u.Uid) // both ids are numbers on Linux
		gid, _ := strconv.Atoi(u.Gid)
		c.user = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		must(t, os.Chown(dir, uid, gid))
	}
	must(t, os.WriteFile(filepath.Join(dir, "password"), []byte(c.password), 0o644))
	c.primary.Store(c.create("initdb", "-A", "password", "--pwfile=password", "--locale=C", "--encoding=UTF8", "--wal-segsize=1"))
	return c
}

func (c *plainCluster) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(c.bin, program), args...)
	cmd.Dir, cmd.Env, cmd.SysProcAttr = c.dir, []string{"PGPASSWORD=" + c.password}, subprocess.Attributes()
	cmd.SysProcAttr.Credential = c.user
	return cmd
}

// create lets a program make a data directory, and starts a server in it.
func (c *plainCluster) create(program string, args ...string) *plainServer {
	c.servers++
	s := &plainServer{plainCluster: c, port: strconv.Itoa(c.servers)}
	if out, err := c.command(program, append(args, "-D", s.port, "-U", "postgres", "--no-sync")...).CombinedOutput(); err != nil {
		c.t.Fatalf("%s: %v\n%s", program, err, out)
	}
	s.start()
	return s
}

func (c *plainCluster) url(address string) string {
	return "postgres://postgres:" + c.password + "@/postgres?sslmode=disable&default_query_exec_mode=simple_protocol&" + address
}

// start needs no fsync, because a killed server loses nothing that has reached the page cache.
func (s *plainServer) start() {
	cmd := s.command("postgres", "-D", s.port, "-p", s.port, "-k", s.dir, "--listen_addresses=", "--fsync=off", "--shared_buffers=16MB",
		"--dynamic_shared_memory_type=mmap", "--wal_retrieve_retry_interval=50ms", "--wal_keep_size=64MB")
	var log strings.Builder
	cmd.Stderr = &log // the children of the server inherit this pipe, so Wait also waits for them
	must(s.t, cmd.Start())
	running, exited := context.WithCancel(context.Background())
	go func() { _ = cmd.Wait(); exited() }()
	s.kill = func() { _ = cmd.Process.Kill(); <-running.Done() }
	s.t.Cleanup(s.kill)
	if !stalltest.Eventually(func() bool { return running.Err() != nil || s.try("SELECT 1") == nil }) || running.Err() != nil {
		s.kill()
		s.t.Fatalf("PostgreSQL has not started:\n%s", &log)
	}
}

func (s *plainServer) restart() { s.kill(); s.start() }

// try bypasses the relays. With results, it scans the first row.
func (s *plainServer) try(sql string, results ...any) error {
	ctx := s.t.Context()
	conn, err := pgx.Connect(ctx, s.url("host="+s.dir+"&port="+s.port))
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	if len(results) > 0 {
		return conn.QueryRow(ctx, sql).Scan(results...)
	}
	_, err = conn.Exec(ctx, sql)
	return err
}

func (s *plainServer) run(sql string, results ...any) {
	s.t.Helper()
	must(s.t, s.try(sql, results...))
}

func (s *plainServer) until(condition string) {
	stalltest.Until(s.t, condition, func() (holds bool) { s.run("SELECT "+condition, &holds); return holds })
}

func (c *plainCluster) addReplica(synchronous bool) *plainServer {
	primary := c.primary.Load()
	replica := c.create("pg_basebackup", "-h", c.dir, "-p", primary.port, "--write-recovery-conf", "--checkpoint=fast")
	if synchronous {
		primary.run("ALTER SYSTEM SET synchronous_standby_names = '*'")
		primary.restart() // a reload would take effect at an unknown time
	}
	return replica
}

// disconnect waits until a replica has all commits, and then ends its replication.
func (s *plainServer) disconnect() {
	s.primary.Load().until("EXISTS (SELECT FROM pg_stat_replication WHERE flush_lsn >= pg_current_wal_flush_lsn())")
	s.run("ALTER SYSTEM SET primary_conninfo = ''")
	s.run("SELECT pg_reload_conf()")
	s.primary.Load().until("NOT EXISTS (SELECT FROM pg_stat_replication)")
}

// takeOver kills the primary, promotes a replica, and points the relays to it.
func (s *plainServer) takeOver() {
	s.primary.Load().kill()
	s.run("SELECT pg_promote(wait => false)")
	s.until("NOT pg_is_in_recovery()")
	s.primary.Store(s)
}

// plainRelay passes TCP connections to the current primary.
type plainRelay struct {
	url string
	// insteadOfReply runs once, when the next reply arrives. The relay then closes that connection.
	insteadOfReply atomic.Pointer[func()]
}

func (c *plainCluster) startRelay() *plainRelay {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(c.t, err)
	c.t.Cleanup(func() { l.Close() })
	r := &plainRelay{url: c.url("host=127.0.0.1&port=" + strconv.Itoa(l.Addr().(*net.TCPAddr).Port))}
	go func() {
		for worker, err := l.Accept(); err == nil; worker, err = l.Accept() {
			go r.pass(worker, filepath.Join(c.dir, ".s.PGSQL."+c.primary.Load().port))
		}
	}()
	return r
}

func (r *plainRelay) pass(worker net.Conn, socket string) {
	defer worker.Close()
	server, err := net.Dial("unix", socket)
	if err != nil {
		return
	}
	defer server.Close()
	go func() { _, _ = io.Copy(server, worker); server.Close() }()
	reply := make([]byte, 4096)
	for n, err := server.Read(reply); err == nil; n, err = server.Read(reply) {
		if f := r.insteadOfReply.Swap(nil); f != nil {
			(*f)()
			return
		}
		_, _ = worker.Write(reply[:n]) // after an error, the copy above closes the server
	}
}
