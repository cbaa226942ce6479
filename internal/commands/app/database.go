package app

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/protocol/pgwire"
)

// databaseFront is the local address for the PostgreSQL server.
type databaseFront struct {
	forwarder
	proxy    *pgwire.Proxy
	settings *pgx.ConnConfig // for connections to the server itself
	private  bool
	used     *sync.Map    // the names of the databases that clients have asked for
	visited  atomic.Bool  // a client has connected since learnWriters
	writers  atomic.Value // of the type writers
}

// readPostgres reads an address together with the variables, such as PGSSLMODE, that complete it.
func readPostgres(text string) (*url.URL, *pgx.ConnConfig, error) {
	if !strings.Contains(text, "://") {
		text = "postgresql://" + text
	}
	u, err := url.Parse(text)
	if err != nil {
		return nil, nil, settingError("cannot read the address of PostgreSQL: %w", errors.Unwrap(err)) // err itself contains the password
	}
	if !isPostgres(u.Scheme) {
		return nil, nil, settingError("PostgreSQL address %s: use host:port or a URL such as postgres://user:password@host:port/name", u.Redacted())
	}
	settings, err := pgx.ParseConfig("postgres" + text[len(u.Scheme):]) // SQLAlchemy writes postgresql+psycopg2
	if err != nil {
		return nil, nil, settingError("PostgreSQL address: %w", err)
	}
	// With sslmode=allow, only a failed login leads to TLS. The proxy does not log in, so TLS comes first.
	if next := settings.Fallbacks; settings.TLSConfig == nil && len(next) > 0 && next[0].Host == settings.Host {
		settings.TLSConfig, next[0].TLSConfig = next[0].TLSConfig, nil
	}
	maps.DeleteFunc(settings.RuntimeParams, func(name, _ string) bool { return name != "options" }) // the server refuses options of other libraries
	return u, settings, nil
}

// forProxyOnly reports whether a parameter of a URL, or a variable without its PG, describes the way
// to the server. The application must not get it, because it connects to the proxy without TLS.
func forProxyOnly(name string) bool {
	name = strings.ReplaceAll(strings.ToLower(name), "_", "")
	return strings.HasPrefix(name, "ssl") || slices.Contains([]string{"channelbinding", "requiressl", "gssencmode", "host", "hostaddr", "port", "service"}, name)
}

// openPostgres opens a local address for a PostgreSQL server.
func (lab *Lab) openPostgres(text, listen string, private bool) error {
	u, settings, err := readPostgres(text)
	if err != nil {
		return err
	}
	u.Host = net.JoinHostPort(settings.Host, strconv.Itoa(int(settings.Port)))
	db := &databaseFront{settings: settings, private: private, used: &sync.Map{}}
	config := pgwire.Config{Server: u.Host, Settings: &settings.Config, Listen: withLoopback(listen), Admit: lab.admit, Connect: func(client net.Addr) pgwire.Session {
		t := lab.current.Load()
		db.visited.Store(true)
		t.sessions.Add(1)
		return &sqlConn{observer: t, from: t.newSender(client), writers: db.knownWriters()}
	}}
	config.Database = func(name string) { db.used.Store(name, true) }
	kept := slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(pair string) bool {
		name, _, _ := strings.Cut(pair, "=")
		return name == "" || forProxyOnly(name)
	})
	if !private && u.Query().Has("sslmode") { // some libraries refuse this parameter, and PGSSLMODE says the same
		kept = append(kept, "sslmode=disable")
	}
	u.RawQuery = strings.Join(kept, "&")
	p, err := pgwire.Open(config)
	if err != nil {
		return err
	}
	db.forwarder, db.proxy = forwarder{p.Addr(), *u}, p
	lab.database = db
	return nil
}

// in calls do with a connection to a database of the server itself.
func (db *databaseFront) in(ctx context.Context, name string, do func(*pgx.Conn) error) error {
	settings := db.settings.Copy()
	settings.Database = name
	conn, err := pgx.ConnectConfig(ctx, settings)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return do(conn)
}

// hasWaiter reports whether a statement waits for a lock, and is not just slow. db may be nil.
func (db *databaseFront) hasWaiter(ctx context.Context) (waits bool) {
	return db != nil && db.in(ctx, db.settings.Database, func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted)").Scan(&waits)
	}) == nil && waits
}

// openPrivatePostgres creates a database on the private server, and opens a local address for it.
func (lab *Lab) openPrivatePostgres(ctx context.Context, listen string) error {
	addr, err := lab.private.NodeAddr("postgres")
	if err != nil {
		return err
	}
	text := fmt.Sprintf("postgresql://postgres:%s@%s/app?sslmode=disable&sslrootcert=&channel_binding=disable", lab.private.Password(), addr)
	if err := lab.openPostgres(text, listen, true); err != nil {
		return err
	}
	return lab.database.in(ctx, "template1", func(conn *pgx.Conn) error {
		_, created := conn.Exec(ctx, "CREATE DATABASE app")
		_, hashed := conn.Exec(ctx, wire.SetStandardPassword(wire.Login(lab.private.Password())))
		return errors.Join(created, hashed)
	})
}
