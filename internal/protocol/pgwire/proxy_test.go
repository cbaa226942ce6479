package pgwire

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/protocol/pglogin"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// The tests share one server, because it takes a second to start.
var (
	machine  *local.Machine // nil if no test needs the server
	address  string
	password string
	start    = sync.OnceValue(func() error {
		ctx := context.Background()
		var err error
		if machine, err = local.Open(ctx); err != nil {
			return err
		}
		c, err := machine.Up(ctx, cluster.Spec{Nodes: []cluster.NodeSpec{{Name: cluster.Resource, Kind: cluster.KindPostgres}}})
		if err != nil {
			return err
		}
		password = c.Password()
		address, err = c.NodeAddr(cluster.Resource)
		return err
	})
)

func TestMain(m *testing.M) {
	code := m.Run()
	if machine != nil {
		if err := machine.Close(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

// server returns the address of the server.
func server(tb testing.TB) string {
	tb.Helper()
	testtier.Needs(tb, testtier.Postgres)
	if err := start(); err != nil {
		tb.Fatal(err)
	}
	return address
}

// recorder records the reports of the proxy. Each statement is a line that ends with its outcomes.
type recorder struct {
	hold func(ctx context.Context, s Statement) // may be nil

	mu     sync.Mutex
	lines  []string
	closed chan struct{} // gets a value for each closed session
}

func (r *recorder) Send(ctx context.Context, s Statement) func(Outcome) {
	r.mu.Lock()
	i := len(r.lines)
	r.lines = append(r.lines, strings.Join(append([]string{string(s.Kind) + ": " + s.Text}, s.Values...), " | "))
	r.mu.Unlock()
	if r.hold != nil {
		r.hold(ctx, s)
	}
	return func(o Outcome) {
		r.mu.Lock()
		defer r.mu.Unlock()
		result := fmt.Sprint(" => ", o.Rows)
		if o.Error != "" {
			result = " => " + o.Error
		}
		if o.InTransaction {
			result += ", in transaction"
		}
		r.lines[i] += result
	}
}

func (r *recorder) Lost(reason error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, "lost: "+reason.Error())
}

func (r *recorder) Close() { r.closed <- struct{}{} }

func (r *recorder) all() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.lines)
}

func (r *recorder) clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = nil
}

func (r *recorder) expect(t *testing.T, want ...string) {
	t.Helper()
	if got := r.all(); !slices.Equal(got, want) {
		t.Errorf("got\n\t%s\nwant\n\t%s", strings.Join(got, "\n\t"), strings.Join(want, "\n\t"))
	}
}

func settingsOf(tb testing.TB, addr string, encryption *tls.Config) *pgconn.Config {
	settings, err := pgconn.ParseConfig("postgres://" + addr + "?sslmode=disable")
	if err != nil {
		tb.Fatal(err)
	}
	settings.TLSConfig = encryption
	return settings
}

func open(tb testing.TB, config Config) (*Proxy, *recorder) {
	tb.Helper()
	r := &recorder{closed: make(chan struct{}, 100)}
	config.Connect = func(net.Addr) Session { return r }
	if config.Settings == nil {
		config.Settings = settingsOf(tb, config.Server, nil)
	}
	p, err := Open(config)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := p.Close(); err != nil && !errors.Is(err, net.ErrClosed) { // the test may have closed it
			tb.Error(err)
		}
	})
	return p, r
}

func connect(tb testing.TB, addr string) *pgx.Conn {
	tb.Helper()
	conn, err := pgx.Connect(tb.Context(), pglogin.URL(addr, password))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = conn.Close(context.Background()) }) // the test may have broken it
	return conn
}

// connectOnce returns a client that opens no second connection, like one whose process has died. When a
// connection breaks, pgx sends a cancel request on a new one, and that would race with the last statement.
func connectOnce(tb testing.TB, addr string) *pgx.Conn {
	tb.Helper()
	config, err := pgx.ParseConfig(pglogin.URL(addr, password))
	if err != nil {
		tb.Fatal(err)
	}
	var connected atomic.Bool
	dial := config.DialFunc
	config.DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if connected.Load() {
			return nil, net.ErrClosed
		}
		return dial(ctx, network, addr)
	}
	conn, err := pgx.ConnectConfig(tb.Context(), config)
	if err != nil {
		tb.Fatal(err)
	}
	connected.Store(true)
	return conn
}

// reset creates the table that the tests use.
func reset(tb testing.TB) {
	tb.Helper()
	runSQL(tb, connect(tb, server(tb)), "DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, a text); INSERT INTO t VALUES (1, 'one'), (2, 'two')")
}

// runSQL runs statements with the simple protocol.
func runSQL(tb testing.TB, conn *pgx.Conn, sql string) {
	tb.Helper()
	if _, err := conn.PgConn().Exec(tb.Context(), sql).ReadAll(); err != nil {
		tb.Fatal(err)
	}
}

func TestStatements(t *testing.T) {
	const duplicate = `duplicate key value violates unique constraint "t_pkey" (SQLSTATE 23505)`
	p, r := open(t, Config{Server: server(t)})
	for name, c := range map[string]struct {
		run  func(ctx context.Context, conn *pgx.Conn) error
		code string // the SQLSTATE that the client gets
		want []string
	}{
		"rows": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "INSERT INTO t VALUES ($1, $2)", 3, "three")
			for _, id := range []int{3, 4} {
				_, again := conn.Exec(ctx, "UPDATE t SET a = $2 WHERE id = $1", id, nil)
				err = errors.Join(err, again)
			}
			return err
		}, want: []string{
			"write: INSERT INTO t VALUES ($1, $2) | 3 | three => 1",
			"write: UPDATE t SET a = $2 WHERE id = $1 | NULL | 3 => 1",
			"write: UPDATE t SET a = $2 WHERE id = $1 | NULL | 4 => 0",
		}},
		"types": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "SELECT $1::timestamptz, $2::bool, $3::float8, $4::bytea, $5::uuid, $6::int[], $7::jsonb",
				time.Date(2024, 5, 6, 7, 8, 9, 0, time.UTC), true, 1.5, []byte("a"), "00010203-0405-0607-0809-0a0b0c0d0e0f", []int{1, 2}, map[string]int{"a": 1})
			return err
		}, want: []string{
			`read: SELECT $1::timestamptz, $2::bool, $3::float8, $4::bytea, $5::uuid, $6::int[], $7::jsonb` +
				` | 2024-05-06 07:08:09Z | t | 1.5 | \x61 | 00010203-0405-0607-0809-0a0b0c0d0e0f | {1,2} | {"a":1} => 1`,
		}},
		"simple protocol": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "UPDATE t SET a = $1 WHERE id = $2", pgx.QueryExecModeSimpleProtocol, "it's", -1)
			return err
		}, want: []string{"write: UPDATE t SET a = ? WHERE id = ? | it's | -1 => 0"}},
		"failed transaction": {run: func(ctx context.Context, conn *pgx.Conn) error {
			tx, err := conn.Begin(ctx)
			if err != nil {
				return err
			}
			_, _ = tx.Exec(ctx, "INSERT INTO t VALUES ($1)", 1)
			_, _ = tx.Exec(ctx, "SELECT 1")
			if err = tx.Commit(ctx); errors.Is(err, pgx.ErrTxCommitRollback) {
				return nil
			}
			return fmt.Errorf("commit: %w", err)
		}, want: []string{
			"begin: begin => 0, in transaction",
			"write: INSERT INTO t VALUES ($1) | 1 => " + duplicate + ", in transaction",
			"read: SELECT ? | 1 => current transaction is aborted, commands ignored until end of transaction block (SQLSTATE 25P02), in transaction",
			"commit: commit => the server rolled back, because an earlier statement of the transaction had failed",
		}},
		"savepoint": {run: func(ctx context.Context, conn *pgx.Conn) error {
			return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
				_ = pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) error {
					_, err := tx.Exec(ctx, "INSERT INTO t VALUES (1)")
					return err
				})
				_, err := tx.Exec(ctx, "INSERT INTO t VALUES (3)")
				return err
			})
		}, want: []string{
			"begin: begin => 0, in transaction",
			"other: savepoint sp_1 => 0, in transaction",
			"write: INSERT INTO t VALUES (?) | 1 => " + duplicate + ", in transaction",
			"other: rollback to savepoint sp_1 => 0, in transaction",
			"write: INSERT INTO t VALUES (?) | 3 => 1, in transaction",
			"commit: commit => 0",
		}},
		"batch": {run: func(ctx context.Context, conn *pgx.Conn) error {
			var b pgx.Batch
			b.Queue("INSERT INTO t VALUES ($1)", 3)
			b.Queue("INSERT INTO t VALUES ($1)", 1)
			b.Queue("DELETE FROM t")
			return conn.SendBatch(ctx, &b).Close()
		}, code: "23505", want: []string{
			"write: INSERT INTO t VALUES ($1) | 3 => 1 => undone: " + duplicate,
			"write: INSERT INTO t VALUES ($1) | 1 => " + duplicate,
			"write: DELETE FROM t => not run: " + duplicate,
		}},
		"batch with a transaction": {run: func(ctx context.Context, conn *pgx.Conn) error {
			var b pgx.Batch
			for _, sql := range []string{"BEGIN", "INSERT INTO t VALUES (3)", "COMMIT", "INSERT INTO t VALUES (1)"} {
				b.Queue(sql)
			}
			return conn.SendBatch(ctx, &b).Close()
		}, code: "23505", want: []string{
			"begin: BEGIN => 0, in transaction",
			"write: INSERT INTO t VALUES (?) | 3 => 1, in transaction",
			"commit: COMMIT => 0",
			"write: INSERT INTO t VALUES (?) | 1 => " + duplicate,
		}},
		"several in one message": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.PgConn().Exec(ctx, "UPDATE t SET a = ''; ; INSERT INTO t VALUES (1); DELETE FROM t").ReadAll()
			return err
		}, code: "23505", want: []string{
			"write: UPDATE t SET a = ? |  => 2 => undone: " + duplicate,
			"write: INSERT INTO t VALUES (?) | 1 => " + duplicate,
			"write: DELETE FROM t => not run: " + duplicate,
		}},
		"nothing": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "-- ping")
			return errors.Join(err, conn.Ping(ctx))
		}},
		"syntax error": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "SELEC $1", 1)
			_, again := conn.Exec(ctx, "SELECT 1")
			return errors.Join(err, again)
		}, code: "42601", want: []string{"read: SELECT ? | 1 => 1"}},
		"locks": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "SELECT * FROM t WHERE id = $1 FOR UPDATE", 1)
			_, again := conn.Exec(ctx, "SELECT pg_try_advisory_lock($1)", -7)
			return errors.Join(err, again)
		}, want: []string{
			"lock: SELECT * FROM t WHERE id = $1 FOR UPDATE | 1 => 1",
			"lock: SELECT pg_try_advisory_lock($1) | -7 => 1",
		}},
		"notification": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "LISTEN news")
			if err == nil {
				_, err = conn.Exec(ctx, "SELECT pg_notify('news', $1)", "x")
			}
			if err == nil {
				_, err = conn.WaitForNotification(ctx)
			}
			return err
		}, want: []string{"other: LISTEN news => 0", "read: SELECT pg_notify(?, $1) | news | x => 1"}},
		"copy": {run: func(ctx context.Context, conn *pgx.Conn) error {
			rows := [][]any{{3, strings.Repeat("x", 100_000)}, {4, nil}}
			_, err := conn.CopyFrom(ctx, pgx.Identifier{"t"}, []string{"id", "a"}, pgx.CopyFromRows(rows))
			if err == nil {
				_, err = conn.CopyFrom(ctx, pgx.Identifier{"t"}, []string{"id", "a"}, pgx.CopyFromRows(rows))
			}
			return err
		}, code: "23505", want: []string{
			`write: copy "t" ("id", "a" ) from stdin binary => 2`,
			`write: copy "t" ("id", "a" ) from stdin binary => ` + duplicate,
		}},
		"long statement": {run: func(ctx context.Context, conn *pgx.Conn) error {
			for _, size := range []int{1, 100_000, 200_000} {
				if _, err := conn.Exec(ctx, "SELECT length($1), repeat($1, 2)", strings.Repeat("x", size)); err != nil {
					return err
				}
			}
			return nil
		}, want: []string{
			"read: SELECT length($1), repeat($1, ?) | x | x | 2 => 1",
			"read: SELECT length($1), repeat($1, ?) | " + strings.Repeat("x", 100_000) + " | " + strings.Repeat("x", 100_000) + " | 2 => 1",
			"read: SELECT length($1), repeat($1, ?) | " + strings.Repeat("x", 200_000) + " | " + strings.Repeat("x", 200_000) + " | 2 => 1",
		}},
		"late failure": {run: func(ctx context.Context, conn *pgx.Conn) error {
			if _, err := conn.Exec(ctx, "ALTER TABLE t ADD UNIQUE (a) DEFERRABLE INITIALLY DEFERRED"); err != nil {
				return err
			}
			_, err := conn.Exec(ctx, "UPDATE t SET a = $1", "x")
			return err
		}, code: "23505", want: []string{
			"other: ALTER TABLE t ADD UNIQUE (a) DEFERRABLE INITIALLY DEFERRED => 0",
			`write: UPDATE t SET a = $1 | x => 2 => undone: duplicate key value violates unique constraint "t_a_key" (SQLSTATE 23505)`,
		}},
		"copy with parameters": {run: func(_ context.Context, conn *pgx.Conn) error {
			f := conn.PgConn().Frontend()
			f.SendParse(&pgproto3.Parse{Query: "COPY t FROM STDIN"})
			f.SendBind(&pgproto3.Bind{})
			f.SendExecute(&pgproto3.Execute{})
			f.SendSync(&pgproto3.Sync{}) // the server ignores this Sync
			if err := receive[*pgproto3.CopyInResponse](f); err != nil {
				return err
			}
			f.Send(&pgproto3.CopyData{Data: []byte("3\tthree\n")})
			f.Send(&pgproto3.CopyDone{})
			f.SendSync(&pgproto3.Sync{})
			return receive[*pgproto3.ReadyForQuery](f)
		}, want: []string{"write: COPY t FROM STDIN => 1"}},
		"cursor": {run: func(_ context.Context, conn *pgx.Conn) error {
			f := conn.PgConn().Frontend()
			f.SendParse(&pgproto3.Parse{Query: "SELECT id FROM t"})
			f.SendBind(&pgproto3.Bind{DestinationPortal: "c"})
			f.SendExecute(&pgproto3.Execute{Portal: "c", MaxRows: 1})
			f.SendExecute(&pgproto3.Execute{Portal: "c"})
			f.SendClose(&pgproto3.Close{ObjectType: 'P', Name: "c"})
			f.SendSync(&pgproto3.Sync{})
			return receive[*pgproto3.ReadyForQuery](f)
		}, want: []string{"read: SELECT id FROM t => 1"}},
		"lost": {run: func(ctx context.Context, conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "SET standard_conforming_strings = off")
			_, again := conn.Exec(ctx, "INSERT INTO t VALUES ($1)", 1)
			return errors.Join(err, again)
		}, code: "23505", want: []string{
			"other: SET standard_conforming_strings = off => 0",
			"lost: standard_conforming_strings is off: the proxy cannot tell where a string ends",
		}},
		"cancelled": {run: func(ctx context.Context, conn *pgx.Conn) error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			direct := connect(t, server(t))
			go func() {
				defer cancel()
				stalltest.Eventually(func() (sleeps bool) {
					err := direct.QueryRow(ctx, "SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'PgSleep'").Scan(&sleeps)
					return sleeps || err != nil
				})
			}()
			_, err := conn.Exec(ctx, "SELECT pg_sleep(60)")
			if !errors.Is(err, context.Canceled) {
				return fmt.Errorf("cancelled query: %w", err)
			}
			select {
			case <-conn.PgConn().CleanupDone():
			case <-time.After(stalltest.Patience):
				return errors.New("the server did not cancel the query")
			}
			return nil
		}, want: []string{"read: SELECT pg_sleep(?) | 60 => canceling statement due to user request (SQLSTATE 57014)"}},
	} {
		t.Run(name, func(t *testing.T) {
			reset(t)
			r.clear()
			conn := connect(t, p.Addr())
			err := c.run(t.Context(), conn)
			_ = conn.Close(t.Context())
			<-r.closed
			var failure *pgconn.PgError
			if errors.As(err, &failure) && failure.Code != c.code || failure == nil && (err != nil || c.code != "") {
				t.Errorf("the client got %v, want SQLSTATE %q", err, c.code)
			}
			r.expect(t, c.want...)
		})
	}
}

// receive reads replies up to one of type T.
func receive[T pgproto3.BackendMessage](f *pgproto3.Frontend) error {
	if err := f.Flush(); err != nil {
		return err
	}
	for {
		m, err := f.Receive()
		if _, ok := m.(T); ok || err != nil {
			return err
		}
	}
}

// Send delays one statement, but not the statements before it. The delayed statement reaches the
// server even if its client is gone.
func TestHold(t *testing.T) {
	reset(t)
	p, r := open(t, Config{Server: server(t)})
	held, release := make(chan struct{}), make(chan struct{})
	r.hold = func(_ context.Context, s Statement) {
		if s.Kind == Write && s.Values[0] == "2" {
			close(held)
			<-release
		}
	}
	conn := connectOnce(t, p.Addr())
	var b pgx.Batch
	b.Queue("SELECT pg_advisory_lock(1)")
	b.Queue("DELETE FROM t WHERE id = 2")
	go func() { _ = conn.SendBatch(t.Context(), &b).Close() }() // the connection breaks
	<-held
	direct := connect(t, server(t))
	for free := true; free; {
		if err := direct.QueryRow(t.Context(), "SELECT pg_try_advisory_lock(1) AND pg_advisory_unlock(1)").Scan(&free); err != nil {
			t.Fatal(err)
		}
	}
	_ = conn.PgConn().Conn().Close()
	close(release)
	<-r.closed
	var rows int
	if err := direct.QueryRow(t.Context(), "SELECT count(*) FROM t").Scan(&rows); err != nil || rows != 1 {
		t.Errorf("%d rows, %v", rows, err)
	}
	r.expect(t, "lock: SELECT pg_advisory_lock(?) | 1 => 1", "write: DELETE FROM t WHERE id = ? | 2 => 1")
}

// Close ends a wait of Send.
func TestClose(t *testing.T) {
	p, r := open(t, Config{Server: server(t)})
	held := make(chan struct{})
	r.hold = func(ctx context.Context, _ Statement) {
		close(held)
		<-ctx.Done()
	}
	conn := connect(t, p.Addr())
	failed := make(chan error)
	go func() {
		_, err := conn.Exec(t.Context(), "SELECT 1", pgx.QueryExecModeSimpleProtocol)
		failed <- err
	}()
	<-held
	if err := p.Close(); err != nil {
		t.Error(err)
	}
	if err := <-failed; err == nil {
		t.Error("the statement succeeded")
	}
	r.expect(t, "read: SELECT ? | 1 => no reply: the connection ended")
}

func TestServerKillsConnection(t *testing.T) {
	p, r := open(t, Config{Server: server(t)})
	conn := connect(t, p.Addr())
	if _, err := conn.Exec(t.Context(), "SELECT pg_terminate_backend(pg_backend_pid())"); err == nil {
		t.Error("the statement succeeded")
	}
	<-r.closed
	r.expect(t, "read: SELECT pg_terminate_backend(pg_backend_pid()) => terminating connection due to administrator command (SQLSTATE 57P01)")
}

func TestUnreachable(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	down := l.Addr().String()
	_ = l.Close()
	plain, _ := open(t, Config{Server: server(t)}) // a proxy has no TLS for its clients
	for name, c := range map[string]struct {
		config Config
		want   string
	}{
		"server down": {Config{Server: down}, "connection refused"},
		"no TLS":      {Config{Server: plain.Addr(), Settings: settingsOf(t, plain.Addr(), &tls.Config{})}, "server refused TLS"},
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := open(t, c.config)
			_, err := pgx.Connect(t.Context(), pglogin.URL(p.Addr(), password))
			var failure *pgconn.PgError
			if !errors.As(err, &failure) || !strings.Contains(failure.Message, c.want) || !strings.HasPrefix(failure.Message, "the proxy cannot connect to PostgreSQL at "+c.config.Server) {
				t.Errorf("got %v\nwant %s", err, c.want)
			}
		})
	}
}

// The client has no TLS although the server has it, and logs in with a password.
func TestTLS(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{{127, 0, 0, 1}}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	direct := connect(t, server(t))
	for name, block := range map[string]pem.Block{"server.key": {Type: "PRIVATE KEY", Bytes: private}, "server.crt": {Type: "CERTIFICATE", Bytes: certificate}} {
		lines := strings.ReplaceAll(strings.TrimSpace(string(pem.EncodeToMemory(&block))), "\n", `'), ('`)
		runSQL(t, direct, fmt.Sprintf("COPY (VALUES ('%s')) TO PROGRAM 'umask 077; cat > %s'", lines, name))
	}
	runSQL(t, direct, "ALTER SYSTEM SET ssl = on")
	runSQL(t, direct, "SELECT pg_reload_conf()")

	parsed, err := x509.ParseCertificate(certificate)
	if err != nil {
		t.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AddCert(parsed)
	p, r := open(t, Config{Server: server(t), Settings: settingsOf(t, server(t), &tls.Config{RootCAs: trusted, ServerName: "127.0.0.1"})})
	var conn *pgx.Conn
	stalltest.Eventually(func() bool { // the server needs a moment to read its new settings
		conn, err = pgx.Connect(t.Context(), pglogin.URL(p.Addr(), password))
		return err == nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var encrypted bool
	if err := conn.QueryRow(t.Context(), "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()").Scan(&encrypted); err != nil || !encrypted {
		t.Errorf("encrypted: %t, %v", encrypted, err)
	}
	_ = conn.Close(t.Context())
	r.expect(t, "read: SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid() => 1")
	if _, err := pgx.Connect(t.Context(), pglogin.URL(p.Addr(), "wrong")); err == nil || !strings.Contains(err.Error(), "password authentication failed") {
		t.Errorf("wrong password: %v", err)
	}
}

// These clients put the values into the text of the statement, instead of parameters.
func TestOtherClients(t *testing.T) {
	const python = "/usr/bin/python3" // another python3 may lack Debian's packages
	for name, c := range map[string]struct {
		probe, command []string
		want           []string
	}{
		"psycopg2": {
			probe: []string{python, "-c", "import psycopg2"},
			command: []string{python, "-c", `
import psycopg2, sys
c = psycopg2.connect(sys.argv[1])
with c, c.cursor() as q:
    q.execute("SELECT pg_advisory_xact_lock(%s)", (-7,))
    q.execute("UPDATE t SET a = %s WHERE id = %s", ("it's \\", 1))
    q.executemany("INSERT INTO t VALUES (%s, %s)", [(3, None), (4, b"x")])
`},
			want: []string{
				"begin: BEGIN => 0, in transaction",
				"lock: SELECT pg_advisory_xact_lock(?) | -7 => 1, in transaction",
				`write: UPDATE t SET a = ? WHERE id = ? | it's \ | 1 => 1, in transaction`,
				"write: INSERT INTO t VALUES (?, NULL) | 3 => 1, in transaction",
				`write: INSERT INTO t VALUES (?, ?::bytea) | 4 | \x78 => 1, in transaction`,
				"commit: COMMIT => 0",
			},
		},
		"psql": {
			probe:   []string{"psql", "--version"},
			command: []string{"psql", "-qX", "-c", "UPDATE t SET a = 'b'", "-c", `\copy t TO /dev/null`},
			want:    []string{"write: UPDATE t SET a = ? | b => 2", "read: COPY t TO STDOUT => 2"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "psycopg2" {
				testtier.In(t, testtier.Languages)
			}
			testtier.Needs(t, testtier.Postgres)
			if err := exec.Command(c.probe[0], c.probe[1:]...).Run(); err != nil {
				t.Fatalf("%s is not installed: run make deps-test: %v", name, err)
			}
			reset(t)
			p, r := open(t, Config{Server: server(t)})
			out, err := exec.CommandContext(t.Context(), c.command[0], append(c.command[1:], pglogin.URL(p.Addr(), password))...).CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			<-r.closed
			r.expect(t, c.want...)
		})
	}
}

// BenchmarkProxy compares the same work through the proxy and without it.
func BenchmarkProxy(b *testing.B) {
	reset(b)
	p, r := open(b, Config{Server: server(b)})
	for _, c := range []struct{ name, sql string }{
		{"read", "SELECT a FROM t WHERE id = $1"},
		{"write", "UPDATE t SET a = 'x' WHERE id = $1"},
		{"rows", "SELECT i, repeat('x', 100) FROM generate_series($1, 10000) i"},
	} {
		b.Run(c.name, func(b *testing.B) {
			conns := []*pgx.Conn{connect(b, server(b)), connect(b, p.Addr())}
			times := make([]time.Duration, len(conns))
			for b.Loop() {
				for i, conn := range conns {
					start := time.Now()
					if _, err := conn.Exec(b.Context(), c.sql, 1); err != nil {
						b.Fatal(err)
					}
					times[i] += time.Since(start)
				}
				r.clear()
			}
			for i, unit := range []string{"direct-µs", "proxy-µs"} {
				b.ReportMetric(float64(times[i].Microseconds())/float64(b.N), unit)
			}
			b.ReportMetric(float64(times[1])/float64(times[0]), "proxy/direct")
			b.ReportMetric(0, "ns/op")
		})
	}
}
