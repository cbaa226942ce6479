package links

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2"
	toxiclient "github.com/Shopify/toxiproxy/v2/client"
	"github.com/Shopify/toxiproxy/v2/stream"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/record"
	"lockchaos/internal/cluster/traffic"
	"lockchaos/internal/sys/incoming"
	"lockchaos/internal/sys/rawio"
)

// ProbeSource is the address from which probes connect, so that a link can tell them from its host.
// On Linux, every address of 127.0.0.0/8 works. On macOS, the user must add this address first.
var ProbeSource = netip.AddrFrom4([4]byte{127, 0, 0, 2})

// DialTimeout is the time limit for a connection from a link to its node.
const DialTimeout = 5 * time.Second

// Link connects a host to a node through a Toxiproxy proxy, but accepts the connections itself.
// Toxiproxy's own listener cannot tell probes from other connections, and stops accepting while one
// dial hangs. Toxiproxy also cannot reset an open connection: its reset_peer waits for a byte, and
// then closes normally.
type Link struct {
	name     string // name of the proxy
	from     string // the host or node at the near end of the link
	title    string // for messages: "link w1→n1"
	upstream string
	proxy    *toxiproxy.Proxy
	toxi     *toxiproxy.ApiServer
	addr     *net.TCPAddr
	protocol Protocol

	rules    atomic.Pointer[ruleSet]
	observer atomic.Pointer[Observer] // nil if no lock is recorded
	logins   logins
	counts   counts
	traffic  traffic.Meter
	// hasToxics is set if Toxiproxy has a toxic besides the gate, or is about to get one.
	hasToxics atomic.Bool

	api *API

	control   chan struct{}              // semaphore for control calls of Toxiproxy; it guards the next two fields
	handle    *toxiclient.Proxy          // nil before the first toxic
	installed [directions][]*activeToxic // the toxics that Toxiproxy has after the gate

	starting     sync.Mutex // held while a connection starts
	startingConn *conn      // the connection that is starting

	mu        sync.Mutex    // guards the fields below, and changes of rules
	listener  net.Listener  // nil while the link refuses connections
	reserved  *process.Port // keeps the port meanwhile
	refuses   bool
	front     net.Listener // see Front
	conns     map[*conn]bool
	delays    map[string]delay
	latencies []*activeToxic // the sum of delays
	toxics    []*activeToxic
	serial    int
	closed    bool
	shortage  error // last error for lack of files, ports or memory

	wg     sync.WaitGroup
	ctx    context.Context // ends when the link is closed
	cancel context.CancelFunc
}

var (
	_ cluster.Link    = (*Link)(nil)
	_ cluster.Knocker = (*Link)(nil)
)

type counts struct {
	delivered, held       [directions]atomic.Int64
	dropped, commands     atomic.Int64
	connections, unserved atomic.Int64
}

// Observer records what hosts do to the lock on a node.
type Observer interface {
	// Reach waits while the node is being started. Call release after the attempt to connect.
	Reach() (release func())
	// Connect records a new connection of a host. The parameter from is the source address that the
	// node sees.
	Connect(host, from string) *record.Client
}

// Observe makes o record all later connections.
func (l *Link) Observe(o Observer) { l.observer.Store(&o) }

// New opens a link on a port of its own. The caller closes api.
func New(ctx context.Context, t *toxiproxy.ApiServer, api *API, name, from, title, upstream string, protocol Protocol) (*Link, error) {
	ln, err := Listen("127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("%s: cannot listen on a free port of 127.0.0.1: %w", title, err)
	}
	l := &Link{
		name: name, from: from, title: title, upstream: upstream, toxi: t, api: api, listener: ln, addr: ln.Addr().(*net.TCPAddr), protocol: protocol,
		control: make(chan struct{}, 1), conns: map[*conn]bool{}, delays: map[string]delay{},
	}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	l.rules.Store(newRuleSet(nil))
	gateLinks.Store(l.key(), l)
	if err := l.addProxy(ctx); err != nil {
		l.cancel()
		gateLinks.Delete(l.key())
		_ = ln.Close()
		return nil, err
	}
	l.wg.Go(func() { l.accept(ln) })
	return l, nil
}

// Addr returns the address at which the host reaches the node.
func (l *Link) Addr() string { return l.addr.String() }

// Counts is cheap: it reads a few atomic numbers.
func (l *Link) Counts() cluster.Counts {
	return cluster.Counts{
		RequestBytes:   l.counts.delivered[requests].Load(),
		ReplyBytes:     l.counts.delivered[replies].Load(),
		HeldBytes:      l.counts.held[requests].Load() + l.counts.held[replies].Load(),
		HeldReplyBytes: l.counts.held[replies].Load(),
		DroppedBytes:   l.counts.dropped.Load(),
		HeldCommands:   l.counts.commands.Load(),
		Connections:    l.counts.connections.Load(),
	}
}

// Unserved returns the number of connections that found no node.
func (l *Link) Unserved() int64 { return l.counts.unserved.Load() }

func (l *Link) accept(listener net.Listener) {
	for c := range incoming.All(listener, l.noteShortage) {
		if !l.Admit(c.(*net.TCPConn)) {
			return
		}
	}
}

// Admit serves a connection. It returns false if the link is closed.
func (l *Link) Admit(client *net.TCPConn) bool { return l.AdmitTo(client, l.upstream) }

// AdmitTo is like Admit, for any port of the node. Rules for commands apply only to its main port.
func (l *Link) AdmitTo(client net.Conn, addr string) bool {
	l.mu.Lock() // so that Close waits for this connection
	defer l.mu.Unlock()
	if l.closed {
		_ = client.Close()
		return false
	}
	l.wg.Go(func() { l.serve(client, addr) })
	return true
}

// serve connects to the node and hands both connections to Toxiproxy.
func (l *Link) serve(client net.Conn, addr string) {
	if l.rules.Load().silent { // a listener for several links cannot be deaf, so its connection is dropped
		l.turnAway(client)
		return
	}
	if admit := l.protocol.Admit; admit != nil && admit(client) != nil {
		_ = client.Close()
		return
	}
	from, _ := netip.ParseAddrPort(client.RemoteAddr().String())
	probe := from.Addr() == ProbeSource
	server, err := l.dial(addr)
	if err != nil {
		l.turnAway(client)
		return
	}
	if !probe {
		l.counts.connections.Add(1)
	}
	if !l.start(client, server.(*net.TCPConn), probe, l.protocol.Commands && addr == l.upstream) {
		_ = server.Close()
		_ = client.Close()
	}
}

// turnAway sends a reset, as if the node had refused the connection. A silent link does so only when it is back.
func (l *Link) turnAway(client net.Conn) {
	l.counts.unserved.Add(1)
	if l.rules.Load().silent {
		setDeaf(client, true)
		l.awaitSound()
	}
	Abort(client)
}

// dial connects to the node. If the node is being started, it waits for that first.
func (l *Link) dial(addr string) (net.Conn, error) {
	if o := l.observer.Load(); o != nil {
		defer (*o).Reach()()
	}
	c, err := (&net.Dialer{Timeout: DialTimeout}).DialContext(l.ctx, "tcp4", addr)
	l.noteShortage(err)
	return c, err
}

// noteShortage remembers an error if it was caused by a lack of files, ports or memory.
func (l *Link) noteShortage(err error) {
	if cluster.IsShortage(err) {
		l.mu.Lock()
		l.shortage = err
		l.mu.Unlock()
	}
}

// Shortage returns an error if a connection failed because the machine had too few files, ports or
// memory.
func (l *Link) Shortage() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.shortage
}

func (l *Link) start(client net.Conn, server *net.TCPConn, probe, commands bool) bool {
	l.starting.Lock()
	defer l.starting.Unlock()
	l.mu.Lock()
	l.serial++
	c := newConn(l, fmt.Sprint(l.serial), client, server, probe)
	c.commands = commands
	if !probe {
		c.tap = l.traffic.Tap(commands)
	}
	if o := l.observer.Load(); o != nil && !probe {
		c.record = (*o).Connect(l.from, server.LocalAddr().String())
	}
	l.mu.Unlock()

	l.startingConn = c // StartLink calls the gate's NewState, which reads startingConn
	c.flows[requests] = c.newFlow(requests)
	c.flows[replies] = c.newFlow(replies)
	// Register the connection before it carries a byte, so that Lift finds it.
	if !l.remember(c) {
		return false
	}
	api, ts := l.toxi, l.proxy.Toxics
	ts.StartLink(api, c.name+"-requests", source{c, requests, rawio.Of(client)}, c.sinks[requests], stream.Upstream)
	ts.StartLink(api, c.name+"-replies", source{c, replies, rawio.Of(server)}, c.sinks[replies], stream.Downstream)
	l.startingConn = nil
	return true
}

// newFlow returns a flow of the starting connection. The gate calls it during StartLink.
func (l *Link) newFlow(d direction) *flow {
	if l.startingConn == nil {
		return nil
	}
	return l.startingConn.flows[d]
}

func (l *Link) remember(c *conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	l.conns[c] = true
	c.follow(l.rules.Load())
	return true
}

func (l *Link) forget(c *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.conns, c)
}

// Connections returns the number of open connections. abandoned counts those whose client has left
// while some of its bytes are still undelivered.
func (l *Link) Connections() (open, abandoned int) {
	for _, c := range l.open() {
		open++
		if c.clientGone.Load() {
			abandoned++
		}
	}
	return open, abandoned
}

// open returns the connections that are open now.
func (l *Link) open() []*conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Keys(l.conns))
}

// Close ends the link and all its connections. It may be called twice.
func (l *Link) Close(ctx context.Context) error {
	l.mu.Lock()
	was := l.closed
	l.closed = true
	l.stopListening()
	l.mu.Unlock()
	if was {
		return nil
	}
	l.cancel()
	for _, c := range l.open() {
		c.reset()
	}
	l.mu.Lock()
	_ = l.swap(nil) // wakes the gates that hold bytes; a closed link opens no listener
	l.mu.Unlock()
	err := l.removeProxy(ctx)
	l.wg.Wait()
	gateLinks.Delete(l.key())
	return err
}
