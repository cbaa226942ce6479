package remote

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/sys/peer"
	"lockchaos/internal/sys/secret"
)

// Agent supervises one node for a runner that has the token. Without a token, it serves only its own user.
type Agent struct {
	machine *local.Machine
	token   secret.Token
	health  Health

	changing sync.Mutex // locked while a node is started or ended
	mu       sync.Mutex // guards the fields below
	held     *session   // nil if no runner holds the agent
}

// session exists while a runner holds the agent.
type session struct {
	id, run string
	conn    net.Conn
	cluster *local.Cluster // nil before the node was started, and after it has ended
	job     job
	dir     string // the directory of the node's logs
}

// NewAgent makes the agent of a machine.
func NewAgent(ctx context.Context, m *local.Machine, t secret.Token, commit string) *Agent {
	a := &Agent{machine: m, token: t}
	a.health = Health{Version: wireVersion, Commit: commit, Clocks: m.Clocks()}
	a.health.Redis, _ = m.Version(ctx) // ignore errors: Redis or PostgreSQL may not be installed
	a.health.Postgres, _ = m.PostgresVersion(ctx)
	return a
}

// Limits of a connection to an agent.
const (
	headerTimeout = 5 * time.Second
	maxBody       = 1 << 20
	closeTimeout  = 5 * time.Second
)

// keepAlive detects runners that died without closing their connection.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 5 * time.Second, Interval: 2 * time.Second, Count: 5}

// Serve listens until ctx ends, and then ends the node. When it has begun to listen, it calls
// listening() with its address.
func (a *Agent) Serve(ctx context.Context, addr string, listening func(addr string)) error {
	if err := a.token.MayListen(addr); err != nil {
		return err
	}
	if a.token.Absent() {
		if err := peer.CanAdmit(); err != nil {
			return fmt.Errorf("the agent has no token, and %w", err)
		}
	}
	ln, err := (&net.ListenConfig{KeepAliveConfig: keepAlive}).Listen(ctx, "tcp", addr)
	if err != nil {
		return fmt.Errorf("cannot listen: %w", err)
	}
	listening(ln.Addr().String())
	var newcomers newcomers
	server := &http.Server{
		Handler: a.handler(ctx, &newcomers), ReadHeaderTimeout: headerTimeout, MaxHeaderBytes: 16 << 10,
		ErrorLog:    slog.NewLogLogger(slog.Default().Handler(), slog.LevelWarn),
		BaseContext: func(net.Listener) context.Context { return ctx },
		ConnContext: newcomers.connContext, ConnState: newcomers.connState,
	}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()
	err = server.Serve(ln)
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	a.mu.Lock()
	s := a.held
	a.mu.Unlock()
	return errors.Join(err, a.release(s))
}

func (a *Agent) handler(ctx context.Context, s *newcomers) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+pathHealth, a.serveHealth)
	mux.HandleFunc("POST "+pathPrepare, a.prepare)
	mux.HandleFunc("POST "+pathSession, func(w http.ResponseWriter, r *http.Request) { a.hold(ctx, w, r) })
	mux.HandleFunc("POST "+pathTunnel, func(w http.ResponseWriter, r *http.Request) { a.tunnel(ctx, w, r) })
	mux.HandleFunc("PUT "+pathNode, a.withSession(a.start))
	mux.HandleFunc("DELETE "+pathNode, a.withSession(a.end))
	mux.HandleFunc("GET "+pathWaited, a.serveWait)
	mux.HandleFunc("GET "+pathLog, a.log)
	mux.HandleFunc("POST "+pathControl+"{do}", a.withSession(a.controlNode))
	mux.HandleFunc("POST "+pathLink+"{peer}/{do}", a.withSession(a.controlLink))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !a.token.Admits(r) {
			w.Header().Set("Connection", "close")
			refuse(w, http.StatusUnauthorized, ErrToken)
			return
		}
		if a.token.Absent() && peer.Admit(connOf(r)) != nil {
			w.Header().Set("Connection", "close")
			refuse(w, http.StatusUnauthorized, errStranger)
			return
		}
		s.forget(connOf(r))
		switch {
		case r.Header.Get(headerVersion) != wireVersion:
			refuse(w, http.StatusBadRequest, fmt.Errorf("the client uses protocol %q, this agent %q: use the same version of chaos on all machines",
				r.Header.Get(headerVersion), wireVersion))
		default:
			r.Body = http.MaxBytesReader(w, r.Body, maxBody)
			mux.ServeHTTP(w, r)
		}
	})
}

func refuse(w http.ResponseWriter, status int, err error) {
	send(w, status, answer{Error: err.Error(), Idle: errors.Is(err, cluster.ErrIdle)})
}

func send(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(v) // ignore the error: the client has disconnected
}

func (a *Agent) serveHealth(w http.ResponseWriter, _ *http.Request) {
	h := a.health
	a.mu.Lock()
	if a.held != nil {
		h.Held = a.held.run
	}
	a.mu.Unlock()
	send(w, http.StatusOK, h)
}

// prepare creates the PostgreSQL template, so that the first start is as fast as later ones.
func (a *Agent) prepare(w http.ResponseWriter, r *http.Request) {
	if err := a.machine.PreparePostgres(r.Context()); err != nil {
		refuse(w, http.StatusUnprocessableEntity, err)
		return
	}
	send(w, http.StatusOK, answer{})
}

// upgrade answers a request with an HTTP upgrade. The connection can then carry any data.
func upgrade(w http.ResponseWriter, r *http.Request, headers string) (net.Conn, error) {
	if r.Header.Get("Upgrade") != upgradeTo {
		return nil, fmt.Errorf("expected the header Upgrade: %s", upgradeTo)
	}
	c, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return nil, err
	}
	if buffered.Reader.Buffered() > 0 {
		return nil, errors.Join(errors.New("the client sent data before the agent had answered"), c.Close())
	}
	_ = c.SetDeadline(time.Time{})
	_, err = io.WriteString(c, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: "+upgradeTo+"\r\n"+headers+"\r\n")
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// hold reserves the agent for one runner, until its connection ends.
func (a *Agent) hold(ctx context.Context, w http.ResponseWriter, r *http.Request) {
	s := &session{id: rand.Text(), run: r.Header.Get(headerRun)}
	a.mu.Lock()
	if a.held != nil {
		defer a.mu.Unlock()
		refuse(w, http.StatusConflict, fmt.Errorf("another runner is using it: %s", a.held.run))
		return
	}
	c, err := upgrade(w, r, headerSession+": "+s.id+"\r\n")
	if err != nil {
		a.mu.Unlock()
		slog.Warn("the runner cannot reserve the agent", "run", s.run, "error", err)
		return
	}
	s.conn, a.held = c, s
	a.mu.Unlock()
	slog.Info("a runner has reserved the agent", "run", s.run)
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	defer stop()
	_, _ = io.Copy(io.Discard, c) // Copy returns when the runner has disconnected
	if err := a.release(s); err != nil {
		slog.Error("the node did not shut down cleanly", "run", s.run, "error", err)
	}
	slog.Info("the agent is free again", "run", s.run)
}

// release ends the node of a session, and the session.
func (a *Agent) release(s *session) error {
	if s == nil {
		return nil
	}
	_ = s.conn.Close()
	err := a.endNode(s)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.held == s {
		a.held = nil
	}
	return err
}

// running returns the session's cluster, which has only one node. It returns nil if the session
// runs no node.
func (a *Agent) running(s *session) *local.Cluster {
	a.mu.Lock()
	defer a.mu.Unlock()
	return s.cluster
}

func (a *Agent) endNode(s *session) error {
	a.changing.Lock()
	defer a.changing.Unlock()
	a.mu.Lock()
	c, dir := s.cluster, s.dir
	s.cluster = nil
	a.mu.Unlock()
	if c == nil {
		return nil
	}
	return errors.Join(c.Close(), os.RemoveAll(dir))
}

// holder returns the session of the client that sent a request, or nil if this client does not hold
// the agent.
func (a *Agent) holder(r *http.Request) *session {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.held == nil || a.held.id != r.Header.Get(headerSession) {
		return nil
	}
	return a.held
}

var errNotHeld = errors.New("this runner has not reserved the agent")

// withSession admits only requests of the runner that holds the agent.
func (a *Agent) withSession(do func(context.Context, *session, *http.Request) (answer, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		s := a.holder(r)
		if s == nil {
			refuse(w, http.StatusConflict, errNotHeld)
			return
		}
		ans, err := do(r.Context(), s, r)
		if err != nil {
			refuse(w, http.StatusUnprocessableEntity, err)
			return
		}
		if c := a.running(s); c != nil {
			ans.RunID = c.RunID(s.job.Self)
		}
		send(w, http.StatusOK, ans)
	}
}

func body(r *http.Request, v any) error {
	d := json.NewDecoder(r.Body)
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("the body of %s %s: %w", r.Method, r.URL.Path, err)
	}
	return nil
}

// start ends the old node and starts a new one.
func (a *Agent) start(ctx context.Context, s *session, r *http.Request) (answer, error) {
	var j job
	if err := errors.Join(body(r, &j), j.check()); err != nil {
		return answer{}, err
	}
	if err := a.endNode(s); err != nil {
		return answer{}, err
	}
	a.changing.Lock()
	defer a.changing.Unlock()
	if err := ctx.Err(); err != nil { // the agent may be shutting down
		return answer{}, err
	}
	dir, err := os.MkdirTemp(a.machine.Dir(), "logs-")
	if err != nil {
		return answer{}, err
	}
	spec, out := a.part(j)
	spec.Logs = dir
	c, err := a.machine.UpWith(ctx, spec, out)
	if err != nil {
		return answer{}, errors.Join(err, os.RemoveAll(dir))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.held != s { // the runner has disconnected in the meantime
		return answer{}, errors.Join(errNotHeld, c.Close(), os.RemoveAll(dir))
	}
	s.cluster, s.job, s.dir = c, j, dir
	return answer{}, nil
}

// part returns the part of a job that this agent runs: its own node, with links to the node's
// peers.
func (a *Agent) part(j job) (cluster.Spec, local.Outside) {
	spec := j.Spec
	spec.Hosts, spec.Nodes = nil, nil
	out := local.Outside{Servers: map[string]outside.Server{}, Announced: j.Announced, Partial: true}
	for _, n := range j.Spec.Nodes {
		agent, ok := j.Peers[n.Name]
		if n.Name != j.Self && !ok {
			continue
		}
		spec.Nodes = append(spec.Nodes, n)
		if n.Name != j.Self {
			out.Servers[n.Name] = outside.Server{
				Dial:  func(ctx context.Context) (net.Conn, error) { return dialTunnel(ctx, agent, a.token) },
				RunID: func() string { return "" },
			}
		}
	}
	return spec, out
}

func (a *Agent) end(_ context.Context, s *session, _ *http.Request) (answer, error) {
	return answer{}, a.endNode(s)
}

// log sends the log of the node's server.
func (a *Agent) log(w http.ResponseWriter, r *http.Request) {
	s := a.holder(r)
	if s == nil {
		refuse(w, http.StatusConflict, errNotHeld)
		return
	}
	c := a.running(s)
	if c == nil {
		refuse(w, http.StatusConflict, errNoNode)
		return
	}
	path, err := c.NodeLog(s.job.Self)
	if err != nil {
		refuse(w, http.StatusNotFound, err)
		return
	}
	http.ServeFile(w, r, path)
}

var errNoNode = errors.New("it runs no node")

// tunnel carries bytes between the client and the node's server.
func (a *Agent) tunnel(ctx context.Context, w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	addr, err := "", errNoNode
	if s := a.held; s != nil && s.cluster != nil {
		addr, err = s.cluster.NodeAddr(s.job.Self)
	}
	a.mu.Unlock()
	var far net.Conn
	if err == nil {
		far, err = (&net.Dialer{}).DialContext(r.Context(), "tcp4", addr)
	}
	if err != nil {
		refuse(w, http.StatusBadGateway, err)
		return
	}
	near, err := upgrade(w, r, "")
	if err != nil {
		_ = far.Close()
		return
	}
	outside.Splice(ctx, near, far)
}
