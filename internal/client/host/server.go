package host

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/client/locks/size"
	"lockchaos/internal/history"
	"lockchaos/internal/sys/rawio"
	"lockchaos/internal/text/excerpt"
)

// Dialer returns a client of one node, for its address and password.
type Dialer func(addr, password string, o locks.Options) *redis.Client

// Server is the built-in host, which runs the lock systems of package locks. It handles requests
// concurrently, so an extend by a watchdog can race with a release, as in a real program.
type Server struct {
	// Draw is the source of random values for the lock systems. It may be set before init.
	Draw locks.RandomValues
	// DialMaster connects to the master of a system with a failover. The default is the function
	// DialMaster. It may be changed before init.
	DialMaster func(s SentinelInit, password string, o locks.Options) *redis.Client
	// Cold makes init open no connections.
	Cold bool
	// ClockError, if set, returns by how much the clock of the host is ahead of the true time. The host counts its
	// leases on that clock. It may be set before init.
	ClockError func() time.Duration
	// WallError is the same for its wall clock.
	WallError func() time.Duration

	dial Dialer
	emit func(Event) // may be called by several goroutines at once

	mu      sync.Mutex
	init    *Init
	system  locks.System
	opts    locks.Options
	clients []*redis.Client
	cluster *redis.ClusterClient // nil outside a Redis Cluster
	locks   map[string]locks.Locker
	sharer  locks.Sharer // the first lock, or nil
	grants  map[int64]*grantState
	cancels sync.Map // by the ID of each open acquire
}

// grantState is a grant and what the host knows about it.
type grantState struct {
	grant    *locks.Grant
	until    time.Time
	lost     bool
	released chan struct{} // closed by the release
}

// Serve handles requests from in until the input ends or a close request comes.
func Serve(ctx context.Context, in io.Reader, out io.Writer, dial Dialer) error {
	var mu sync.Mutex
	buf := bufio.NewWriterSize(rawio.Of(out), 16<<10)
	enc := json.NewEncoder(buf)
	write := func(v any) {
		mu.Lock()
		defer mu.Unlock()
		err := enc.Encode(v)
		if err == nil {
			err = buf.Flush()
		}
		if err != nil {
			log.Printf("cannot write to the harness: %v", err)
		}
	}
	s := NewServer(dial, func(e Event) { write(e) })
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	idle := make(chan Request) // a new goroutine for each request would have to grow its stack again
	defer close(idle)
	br := bufio.NewReaderSize(rawio.Of(in), 16<<10)
	for {
		line, err := readLine(br)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read requests: %w", err)
		}
		var r Request
		if err := json.Unmarshal(line, &r); err != nil {
			return fmt.Errorf("request %s: %w", excerpt.Of(line), err)
		}
		if r.Op == OpClose {
			write(Reply{ID: r.ID, OK: true})
			return nil
		}
		if r.Op == OpCheck { // a check must be answered before later requests, and it does not wait for a node
			write(s.Handle(ctx, r))
			continue
		}
		select {
		case idle <- r:
		default:
			wg.Go(func() {
				write(s.Handle(ctx, r))
				for next := range idle {
					write(s.Handle(ctx, next))
				}
			})
		}
	}
}

// NewServer returns a host without input and output. Handle returns its replies, and emit receives
// its events.
func NewServer(dial Dialer, emit func(Event)) *Server {
	return &Server{DialMaster: DialMaster, dial: dial, emit: emit, locks: map[string]locks.Locker{}, grants: map[int64]*grantState{}}
}

// Disconnect closes the clients of the host.
func (s *Server) Disconnect() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.clients {
		_ = c.Close() // the only error is that it is closed already
	}
	if s.cluster != nil {
		_ = s.cluster.Close()
	}
	for _, l := range s.locks {
		if own, ok := l.(io.Closer); ok { // the library of another service has its own connections
			_ = own.Close()
		}
	}
}

// Handle executes a request and returns the reply.
func (s *Server) Handle(ctx context.Context, r Request) Reply {
	var reply Reply
	var err error
	switch r.Op {
	case OpInit:
		if err = s.start(ctx, r.Init); err == nil && s.system.Can != (history.Abilities{}) {
			reply.Can = &s.system.Can
			r.Init.announce(reply)
		}
	case OpAcquire:
		reply, err = s.acquire(ctx, r)
	case OpExtend:
		reply, err = s.extend(ctx, r)
	case OpCheck:
		reply, err = s.check(r)
	case OpReenter, OpLeave:
		err = s.nest(ctx, r)
	case OpRelease:
		err = s.release(ctx, r)
	case OpCancel:
		s.cancel(r.Grant)
	default:
		err = badRequest("unknown op %q", r.Op)
	}
	reply.ID, reply.OK = r.ID, err == nil
	if err != nil {
		reply.Error = toError(err)
	}
	return reply
}

func badRequest(format string, args ...any) *Error {
	return &Error{Code: CodeBadRequest, Definite: true, Text: fmt.Sprintf(format, args...)}
}

// maxTTLMS is a year in milliseconds. The limit prevents an overflow.
const maxTTLMS = 365 * 24 * 3600 * 1000

func (s *Server) start(ctx context.Context, init *Init) error {
	if init == nil {
		return badRequest("init has no settings")
	}
	if init.Version != ProtocolVersion {
		return badRequest("protocol version %d, but this adapter supports %d", init.Version, ProtocolVersion)
	}
	system, err := locks.Find(init.System)
	if err != nil {
		return badRequest("%v", err)
	}
	if (init.Sentinel != nil) != (system.Sentinels > 0) {
		return badRequest("system %s has %d Sentinels, but sentinel is %v", system.Name, system.Sentinels, init.Sentinel)
	}
	if system.Sharded && init.Cluster == nil {
		return badRequest("system %s needs the settings of a Redis Cluster", system.Name)
	}
	if init.TTLMS < 1 || init.TTLMS > maxTTLMS {
		return badRequest("ttl_ms is %g, expected 1 to %g", init.TTLMS, float64(maxTTLMS))
	}
	if d := init.Discipline; d != "" && d != history.Trusting && d != history.ChecksLease {
		return badRequest("discipline %q, expected %s or %s", d, history.Trusting, history.ChecksLease)
	}
	opts, err := locks.FromMap(init.Options)
	if err != nil {
		return badRequest("%v", err)
	}
	if system.OneAddress { // the client does not know the replica
		system.Replicas = 0
	}
	n := system.Nodes + system.With(opts).Replicas
	if opts.Token == locks.TokenExternal {
		n++
	}
	switch more := len(init.Nodes) - n; {
	case system.OnThree && system.Nodes+more >= size.FewestNodes:
		system.Nodes += more
	case system.Sentinels > 0 && system.Replicas+more > 0:
		system.Replicas += more
	case more != 0:
		return badRequest("%d nodes, but %s needs %d", len(init.Nodes), system.Name, n)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.init != nil {
		return badRequest("init was sent twice")
	}
	s.init, s.system, s.opts = init, system, opts
	opts.Cores = init.Cores
	if system.Service != "" { // the library of this system connects to the nodes by itself
		return nil
	}
	if init.Sentinel != nil {
		s.clients = []*redis.Client{s.DialMaster(*init.Sentinel, init.Password, opts)}
	} else {
		for _, addr := range init.Nodes[:len(init.Nodes)-system.Replicas] {
			s.clients = append(s.clients, s.dial(addr, init.Password, opts))
		}
	}
	if system.Sharded {
		s.cluster = dialCluster(*init.Cluster, init.Password, opts)
		s.warmCluster(ctx)
	} else if !s.Cold {
		s.warm(ctx)
	}
	return nil
}

// warm opens a connection to each node, so that the first acquire is not slower than later ones. It
// ignores a node that does not answer, because that node may be down on purpose.
func (s *Server) warm(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var wg sync.WaitGroup
	for _, c := range s.clients {
		wg.Go(func() {
			if err := c.PTTL(ctx, s.init.KeyPrefix+"lockchaos:warm").Err(); err != nil {
				log.Printf("a node does not answer: %v", err)
			}
		})
	}
	wg.Wait()
}

func (s *Server) locker(name string) (locks.Locker, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.init == nil {
		return nil, badRequest("init must come first")
	}
	if name == "" {
		return nil, badRequest("the request names no lock")
	}
	if l, ok := s.locks[name]; ok {
		return l, nil
	}
	if s.sharer != nil {
		return s.sharer.Named(name), nil
	}
	clients, tokens := s.clients, (*redis.Client)(nil)
	if s.opts.Token == locks.TokenExternal {
		last := len(clients) - 1
		clients, tokens = clients[:last], clients[last]
	}
	l, err := locks.Open(s.system, locks.Config{
		Clients: clients, Cluster: s.cluster, Nodes: s.init.Nodes, Password: s.init.Password, Tokens: tokens, Name: name, Host: s.init.Host, Options: s.opts, RandomValues: s.Draw,
		TTL: time.Duration(s.init.TTLMS * float64(time.Millisecond)), Careful: s.init.Discipline == history.ChecksLease, Stepped: s.init.Stepped,
		WallError: s.WallError,
	})
	if err == nil {
		s.locks[name] = l
		s.sharer, _ = l.(locks.Sharer)
	}
	return l, err
}

func (s *Server) acquire(ctx context.Context, r Request) (Reply, error) {
	l, err := s.locker(r.Lock)
	if err != nil {
		return Reply{}, err
	}
	ctx, done := s.cancellable(ctx, r.ID)
	off := s.clockError()
	g, err := s.try(ctx, l, r)
	done()
	if err != nil {
		return Reply{}, err
	}
	h := &grantState{grant: g, until: shifted(g.Until, off), released: make(chan struct{})}
	s.mu.Lock()
	s.grants[r.ID] = h
	s.mu.Unlock()
	if g.Lost != nil {
		go s.watch(r.ID, h)
	}
	return Reply{Owner: g.Owner, Token: g.Token, ValidityMS: s.remainingMS(shifted(g.Until, off)), Exact: g.Lost != nil}, nil
}

// watch sends an event when the library reports that a grant is lost.
func (s *Server) watch(id int64, h *grantState) {
	select {
	case <-h.released:
	case <-h.grant.Lost:
		s.mu.Lock()
		h.lost = true
		s.mu.Unlock()
		s.emit(Event{Event: EventLost, Grant: id})
	}
}

// try acquires a lock within the timeout of the options. With the discipline checks-lease, it
// returns an error if the lease is already over.
func (s *Server) try(ctx context.Context, l locks.Locker, r Request) (*locks.Grant, error) {
	if d := s.opts.AcquireTimeout.D(); d > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d)
		defer cancel()
	}
	g, err := acquireAsAsked(ctx, l, r)
	// After a wait, the end of the lease may be only a lower bound.
	if err == nil && r.WaitMS == 0 && s.init.Discipline == history.ChecksLease && !s.init.Stepped && expired(g.Until, time.Now()) {
		err = &locks.Error{Kind: locks.ErrTooLate}
	}
	return g, err
}

// expired reports whether a lease has ended. A lease without a known end never expires.
func expired(until, now time.Time) bool { return !until.IsZero() && !now.Before(until) }

func (s *Server) remainingMS(until time.Time) float64 {
	return max(0, float64(until.Sub(s.now()))/float64(time.Millisecond))
}

func (s *Server) find(id int64) (*grantState, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	h, ok := s.grants[id]
	if !ok {
		return nil, badRequest("unknown grant %d", id)
	}
	return h, nil
}

func (s *Server) extend(ctx context.Context, r Request) (Reply, error) {
	h, err := s.find(r.Grant)
	if err != nil {
		return Reply{}, err
	}
	off := s.clockError()
	until, err := h.grant.Extend(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		h.lost = h.lost || errors.Is(err, locks.ErrLost)
		return Reply{}, err
	}
	h.until = shifted(until, off)
	return Reply{ValidityMS: s.remainingMS(h.until)}, nil
}

// check uses only what the host knows. It does not query the nodes.
func (s *Server) check(r Request) (Reply, error) {
	h, err := s.find(r.Grant)
	if err != nil {
		return Reply{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	late := s.init.Discipline == history.ChecksLease && expired(h.until, s.now())
	if h.lost || late {
		return Reply{}, &Error{Code: CodeLost, Definite: true, Text: "the lease has ended"}
	}
	return Reply{ValidityMS: s.remainingMS(h.until)}, nil
}

func (s *Server) release(ctx context.Context, r Request) error {
	h, err := s.find(r.Grant)
	if err != nil {
		return err
	}
	err = h.grant.Release(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case <-h.released: // this is not the first release
	default:
		close(h.released)
	}
	h.lost = true
	return err
}

// toError converts an error to an error of the protocol.
func toError(err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	code := CodeInternal
	switch {
	case errors.Is(err, locks.ErrRefused):
		code = CodeRefused
	case errors.Is(err, locks.ErrLost):
		code = CodeLost
	case errors.Is(err, locks.ErrTooLate):
		code = CodeTooLate
	case errors.Is(err, locks.ErrUnavailable):
		code = CodeUnavailable
	case errors.Is(err, errors.ErrUnsupported):
		return &Error{Code: CodeUnsupported, Definite: true, Text: err.Error()}
	}
	var le *locks.Error
	definite := errors.As(err, &le) && le.Definite
	return &Error{Code: code, Definite: definite, Text: err.Error()}
}
