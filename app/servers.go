package app

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"lockchaos/app/postgres"
	"lockchaos/cluster"
	"lockchaos/cluster/local"
	"lockchaos/cluster/local/outside"
	"lockchaos/cluster/local/wire"
	"lockchaos/cluster/witness"
)

// Servers has the addresses of the application's servers. Open starts a private server for each
// missing address.
type Servers struct {
	Redis []string // host:port, or a URL such as rediss://user:password@host:port/0
	// Listen has the addresses at which the application expects its Redis servers, as host:port or
	// port. Listen[i] is forwarded to Redis[i]. A server without an address in Listen gets a free
	// port.
	Listen   []string
	Postgres string // host:port, or a URL such as postgres://user:password@host:port/name
	// ListenPostgres is like Listen, for PostgreSQL.
	ListenPostgres string
}

// FillFromEnv fills in missing addresses from environment variables such as REDIS_URL.
func (s *Servers) FillFromEnv(env func(string) string) {
	join := func(host, port, usual string) string {
		if host == "" {
			return ""
		}
		return net.JoinHostPort(host, cmp.Or(port, usual))
	}
	if len(s.Redis) == 0 {
		if addr := cmp.Or(env("REDIS_URL"), env("REDIS_ADDR"), join(env("REDIS_HOST"), env("REDIS_PORT"), "6379")); addr != "" {
			s.Redis = []string{addr}
		}
	}
	if s.Postgres != "" {
		return
	}
	if addr := env("DATABASE_URL"); addr != "" && isPostgres(addr) {
		s.Postgres = addr
	} else if host := join(env("PGHOST"), env("PGPORT"), "5432"); host != "" {
		u := url.URL{Scheme: "postgres", Host: host, Path: "/" + env("PGDATABASE"), RawQuery: "sslmode=" + cmp.Or(env("PGSSLMODE"), "prefer")}
		if env("PGUSER") != "" {
			u.User = url.UserPassword(env("PGUSER"), env("PGPASSWORD"))
		}
		s.Postgres = u.String()
	}
}

// isPostgres reports whether u is empty or the URL of a PostgreSQL server.
func isPostgres(u string) bool { return u == "" || strings.HasPrefix(u, "postgres") }

// Remote returns the addresses that are not on this machine.
func (s *Servers) Remote() []string {
	var list []string
	for _, text := range append(slices.Clone(s.Redis), s.Postgres) {
		if text == "" {
			continue
		}
		if !strings.Contains(text, "://") {
			text = "tcp://" + text
		}
		u, err := url.Parse(text)
		if err != nil || u.Host == "" {
			continue // Open reports the error
		}
		addrs, err := net.LookupHost(u.Hostname())
		loopback := err == nil && !slices.ContainsFunc(addrs, func(a string) bool { return !net.ParseIP(a).IsLoopback() })
		if !loopback {
			list = append(list, u.Host)
		}
	}
	return list
}

// withLoopback adds the loopback address if listen is only a port.
func withLoopback(listen string) string {
	if listen == "" || strings.Contains(listen, ":") {
		return listen
	}
	return "127.0.0.1:" + listen
}

// forwarder is a local address that is forwarded to a server of the application.
type forwarder struct {
	addr string
	url  url.URL // the URL of the server itself
}

// local returns the URL for the application. It is the URL of the server, but with the local address.
func (f forwarder) local() string {
	u := f.url
	u.Host = f.addr
	return u.String()
}

// startPrivate starts a private server for each missing address.
func (s *Servers) startPrivate(ctx context.Context, m *local.Machine, database bool) (*local.Cluster, error) {
	spec := cluster.Spec{Name: "app"}
	if len(s.Redis) == 0 {
		for i := range max(1, len(s.Listen)) {
			spec.Nodes = append(spec.Nodes, cluster.NodeSpec{Name: privateName(i), Databases: 16})
		}
	}
	if s.Postgres == "" && database {
		spec.Nodes = append(spec.Nodes, cluster.NodeSpec{Name: "postgres", Kind: cluster.KindPostgres})
	}
	if len(spec.Nodes) == 0 {
		return nil, nil
	}
	return m.Up(ctx, spec)
}

func privateName(i int) string { return "redis" + strconv.Itoa(i+1) }

// openRedis opens a local address for each Redis server.
func (lab *Lab) openRedis(ctx context.Context, s Servers) error {
	if len(s.Redis) > 0 && len(s.Listen) > len(s.Redis) {
		return settingError("there are %d addresses to listen on, but only %d Redis servers: name one server for each address", len(s.Listen), len(s.Redis))
	}
	for i := range max(1, len(s.Redis), len(s.Listen)) {
		f := &redisFront{}
		if i < len(s.Listen) {
			f.listen = withLoopback(s.Listen[i])
		}
		var err error
		if len(s.Redis) > 0 {
			err = f.openOutside(ctx, s.Redis[i])
		} else {
			err = f.openPrivate(ctx, lab.private, privateName(i))
		}
		if err != nil {
			return err
		}
		lab.redis = append(lab.redis, f)
	}
	return nil
}

// redisFront is the local address for one Redis server.
type redisFront struct {
	forwarder
	*outside.Forwarder
	listen   string        // the local address that the user has chosen; may be empty
	client   *redis.Client // for our own commands
	password string        // the password of a private server; the application does not need it
}

// openOutside opens a local address for a Redis server of the user.
func (f *redisFront) openOutside(ctx context.Context, text string) error {
	if !strings.Contains(text, "://") {
		text = "redis://" + text
	}
	u, err := url.Parse(text)
	if err != nil {
		return settingError("cannot read the address of a Redis server: %w", errors.Unwrap(err)) // err itself contains the password
	}
	query := u.Query()
	unchecked := query.Get("skip_verify") == "true" || strings.HasSuffix(strings.ToLower(query.Get("ssl_cert_reqs")), "none")
	for name := range query {
		if name == "skip_verify" || strings.HasPrefix(name, "ssl_") {
			query.Del(name) // the application connects to this machine without TLS
		}
	}
	own := *u
	own.RawQuery = "" // other libraries have options that go-redis rejects
	options, err := redis.ParseURL(own.String())
	if err != nil {
		return settingError("cannot use the Redis address %s: %w", u.Redacted(), err)
	}
	if options.TLSConfig != nil {
		options.TLSConfig.InsecureSkipVerify = unchecked //nolint:gosec // as the user's URL says
	}
	u.RawQuery = query.Encode()
	f.url, f.client = *u, redis.NewClient(options)
	f.url.Scheme = "redis" // the application connects to this machine without TLS
	dial := func(ctx context.Context) (net.Conn, error) {
		if options.TLSConfig != nil {
			return (&tls.Dialer{Config: options.TLSConfig}).DialContext(ctx, "tcp", options.Addr)
		}
		return (&net.Dialer{}).DialContext(ctx, options.Network, options.Addr)
	}
	return f.open(ctx, u.Redacted(), dial)
}

// openPrivate opens a local address for a server that this program has started.
func (f *redisFront) openPrivate(ctx context.Context, c *local.Cluster, name string) error {
	addr, err := c.NodeAddr(name)
	if err != nil {
		return err
	}
	f.password = c.Password()
	f.url = url.URL{Scheme: "redis", Host: addr, Path: "/0"}
	f.client = redis.NewClient(&redis.Options{Addr: addr, Password: f.password})
	return f.open(ctx, addr, func(ctx context.Context) (net.Conn, error) {
		return wire.Login(f.password).Dial(ctx, "", addr)
	})
}

func (f *redisFront) open(ctx context.Context, name string, dial func(context.Context) (net.Conn, error)) error {
	mode, err := f.mode(ctx)
	if err == nil && mode != "" && mode != "standalone" {
		err = fmt.Errorf("it is a %s, and its clients connect to servers that chaos does not see: give the address of a single server or a master", mode)
	}
	if err != nil {
		return errors.Join(settingError("cannot use Redis at %s: %w", name, err), f.client.Close())
	}
	if f.Forwarder, err = outside.Open("redis", outside.Server{Dial: dial, Listen: f.listen}, ""); err != nil {
		return errors.Join(err, f.client.Close())
	}
	f.addr = f.Forwarder.Addr()
	return nil
}

// mode returns standalone, sentinel or cluster.
func (f *redisFront) mode(ctx context.Context) (string, error) {
	// Every user may use HELLO, but some may not use INFO. Before version 6, there is no HELLO.
	if hello, err := f.client.Do(ctx, "HELLO").Result(); err == nil {
		if about, ok := hello.(map[any]any); ok {
			return fmt.Sprint(about["mode"]), nil
		}
	}
	info, err := f.client.InfoMap(ctx, "server").Result()
	return info["Server"]["redis_mode"], err
}

// watch lets the trial see each command to the Redis servers.
func (lab *Lab) watch(ctx context.Context) error {
	list, err := lab.redis[0].client.Command(ctx).Result()
	if err != nil {
		return settingError("cannot read the list of commands from Redis: allow the user to run COMMAND: %w", err)
	}
	lab.commands = newCommands(list)
	for node, f := range lab.redis {
		f.Witness.Store(new(func(near, far net.Conn) net.Conn {
			t := lab.trial.Load()
			if t.isDown() {
				_ = far.Close()
			}
			return witness.New(far, t.connect(near, node, f.password).decide)
		}))
	}
	return nil
}

func (f *redisFront) close() {
	f.Forwarder.Close()
	_ = f.client.Close()
}

// openPostgres opens a local address for a PostgreSQL server.
func openPostgres(text, listen string, connect func(net.Addr) postgres.Session) (*forwarder, *postgres.Proxy, error) {
	if !strings.Contains(text, "://") {
		text = "postgres://" + text
	}
	u, err := url.Parse(text)
	if err != nil {
		return nil, nil, settingError("PostgreSQL address: %w", err)
	}
	if !isPostgres(u.Scheme) || u.Hostname() == "" {
		return nil, nil, settingError("PostgreSQL address %s: use host:port or a URL such as postgres://user:password@host:port/name", u.Redacted())
	}
	if u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), "5432")
	}
	config := postgres.Config{Server: u.Host, Listen: withLoopback(listen), Connect: connect}
	query := u.Query()
	switch mode := query.Get("sslmode"); mode {
	case "require", "prefer", "allow":
		config.TLS = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // as the user's sslmode says
		config.PlainToo = mode != "require"
	case "verify-full", "verify-ca":
		config.TLS = &tls.Config{}
	}
	query.Set("sslmode", "disable") // the connection between the application and this machine has no TLS
	u.RawQuery = query.Encode()
	p, err := postgres.Open(config)
	if err != nil {
		return nil, nil, err
	}
	return &forwarder{addr: p.Addr(), url: *u}, p, nil
}
