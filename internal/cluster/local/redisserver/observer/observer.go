// Package observer reads every change of a lock from the stream that its server sends to replicas.
// If it may not read the stream, a witness reads the lock before and after each command.
package observer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	goredislib "github.com/redis/go-redis/v9"

	"lockchaos/internal/cluster/local/clock"
	"lockchaos/internal/cluster/local/hidden"
	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/cluster/local/wire"
	"lockchaos/internal/cluster/record"
	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/rawio"
)

// clockSettleLimit is the time limit for receiving the changes that setting a clock causes.
const clockSettleLimit = 500 * time.Millisecond

// Observer reads the stream that a server sends to its replicas: every change of a key, in order.
//
//	server ──► its stream ──► observer ──► history
//	       └─► the reply ───► link ──┴───► host
//
// A server writes to the stream and to the client at the end of one turn of its loop. So a link
// lets the observer read the stream before it passes the reply on.
//
// The observer claims to have all data, so the server sends it no copy. It acknowledges nothing, so
// WAIT does not count it. A server whose role changes disconnects its replicas. The observer then
// connects again, and continues from the same offset.
type Observer struct {
	record.Target
	client    *goredislib.Client
	dial      func(context.Context) (net.Conn, error)
	server    *record.Server
	far       *clock.Distant     // nil if the server runs on this machine
	witnessed *outside.Forwarder // set if the stream is not read: see witness
	fieldTTLs bool               // fields of hashes can expire on the server
	sharded   bool               // the server belongs to a Redis Cluster
	// minReplicas is the setting min-replicas-to-write of the server.
	minReplicas int
	maxLag      int // min-replicas-max-lag

	// reachable is locked while the server is being started. A host that connects to the server
	// holds the read lock.
	reachable sync.RWMutex

	mu     sync.Mutex // locked while somebody reads the stream
	stream *net.TCPConn
	raw    syscall.RawConn
	buf    []byte
	after  int64  // number of an event in the history; every unread change came after this event
	replid string // the id of the stream
	runID  string // the id of the server's process
	starts int
	closed bool
	// connecting is set while the holder of mu connects to the server.
	connecting atomic.Bool

	watching sync.WaitGroup
}

const (
	observerName = hidden.Observer
	// attachLimit is the time limit for one attempt to connect to a server that should answer.
	attachLimit = time.Second
	// reattachLimit is how long a reply waits for an observer that has lost its stream, as after a promotion. If the reply
	// came before its change, the worker would seem to claim a lock that it never got.
	reattachLimit = 10 * time.Second
	// attachPeriod is the time between two attempts to connect.
	attachPeriod = 20 * time.Millisecond
	// answerWait is how long watch waits before it reads new bytes of the stream. Meanwhile, a link
	// can read them. This is better, because the link knows which host has changed the lock.
	answerWait = time.Millisecond
)

var _ service.Follower = (*Observer)(nil)

// New returns an observer. now is the clock of the server, if it runs on this machine.
func New(t service.Target, now func() time.Time) *Observer {
	n := t.Find(t.Node)
	o := &Observer{
		Target: record.Target{Rec: t.Rec, Node: t.Node, Lock: t.Lock, Key: t.Key, Scripts: t.Scripts, Clock: now, TTL: t.TTL},
		client: wire.Client(t.Clients, t.Addr), minReplicas: n.MinReplicas, maxLag: max(1, n.MaxLag), sharded: t.Sharded(), buf: make([]byte, 16<<10),
		dial: func(ctx context.Context) (net.Conn, error) { return t.Login.Dial(ctx, "", t.Addr) },
	}
	if n.Forwarder != nil {
		o.far = clock.NewDistant(o.client)
		o.Clock = o.far.Now
	}
	o.server = record.NewServer(o.Target, o)
	o.server.NoteOtherKeys(t.Prefix)
	if n.Forwarder != nil && !n.Forwarder.Server.Streams {
		o.witnessed = n.Forwarder
	}
	return o
}

// Open connects to the server, and also starts to read changes that no link waits for.
func (o *Observer) Open(ctx context.Context) error {
	o.fieldTTLs = witness.HasFieldTTLs(ctx, o.client, o.Key)
	if o.witnessed != nil {
		o.witness(o.witnessed)
		return nil
	}
	err := o.await(ctx)
	o.watching.Go(o.watch)
	return err
}

func (o *Observer) Close() {
	o.mu.Lock()
	o.closed = true
	o.drop()
	o.mu.Unlock()
	o.watching.Wait()
	o.server.Close()
}

// attach connects the observer to the server, if it is not connected yet.
func (o *Observer) attach(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, attachLimit)
	defer cancel()
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.connect(ctx)
}

// Reach waits while the server is being started. Call release after the attempt to connect.
func (o *Observer) Reach() (release func()) {
	o.reachable.RLock()
	return o.reachable.RUnlock
}

// Connect records a new connection of a host.
func (o *Observer) Connect(host, from string) *record.Client { return o.server.Connect(host, from) }

// Drain reads everything that has arrived. While the observer is connecting, Drain does nothing,
// because the server may not answer. If the record then misses a change, it calls Settle before the
// host gets its reply.
func (o *Observer) Drain() {
	if !o.connecting.Load() {
		o.drain()
	}
}

// drain reads everything that has arrived. It returns false if the server has closed the stream.
func (o *Observer) drain() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	for o.raw != nil {
		seq, _ := o.Rec.Last()
		n, err := rawio.ReadNow(o.raw, o.buf)
		switch {
		case errors.Is(err, syscall.EAGAIN):
			o.after = seq
			return true
		case errors.Is(err, syscall.EINTR):
		case n > 0:
			o.server.Feed(o.buf[:n], o.after)
			if n < len(o.buf) { // nothing more has arrived
				o.after = seq
				return true
			}
		default:
			o.drop()
			ctx, cancel := context.WithTimeout(context.Background(), attachLimit)
			_ = o.connect(ctx) // after an error, watch tries again
			cancel()
		}
	}
	return false
}

// Settle reads everything that the server has sent by now.
func (o *Observer) Settle(wait time.Duration) {
	if o.witnessed != nil {
		o.lookOnce(wait)
		return
	}
	if !o.drain() {
		wait = max(wait, reattachLimit)
	}
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	_, start := o.position()
	info, err := o.client.Info(ctx, "replication").Result()
	if err != nil { // the server has ended or is stopped
		o.drain()
		return
	}
	sent, _ := strconv.ParseInt(resp.Info(info)["master_repl_offset"], 10, 64)
	for ctx.Err() == nil {
		if !o.drain() {
			if err := o.attach(ctx); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) && !errors.Is(err, context.DeadlineExceeded) {
				return
			}
		}
		if has, now := o.position(); has >= sent || now != start { // a server that has ended sends nothing more
			return
		}
		time.Sleep(50 * time.Microsecond)
	}
}

// position returns the offset in the stream, and the number of the server's start.
func (o *Observer) position() (offset int64, start int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.server.Offset(), o.server.Start()
}

// watch reads changes that no link waits for, such as the end of a lease.
func (o *Observer) watch() {
	for {
		o.mu.Lock()
		raw, closed := o.raw, o.closed
		o.mu.Unlock()
		if closed {
			return
		}
		if raw == nil {
			time.Sleep(attachPeriod)
			_ = o.attach(context.Background())
			continue
		}
		_ = raw.Read(func(uintptr) bool { // the function is called until the stream is closed
			time.Sleep(answerWait)
			o.mu.Lock()
			same := o.raw == raw
			o.mu.Unlock()
			return !same || !o.drain()
		})
	}
}

// drop closes the stream. mu must be held.
func (o *Observer) drop() {
	if o.stream != nil {
		go o.stream.Close() // Close waits for watch, which may be the caller of drop
		o.stream, o.raw = nil, nil
	}
}

// Starting calls start, which starts the server. Hosts can connect only after the observer has
// connected.
func (o *Observer) Starting(ctx context.Context, start func() (string, error)) (string, error) {
	o.reachable.Lock()
	defer o.reachable.Unlock()
	if o.far != nil {
		o.far.Forget()
	}
	proof, err := start()
	if err == nil {
		err = o.await(ctx)
	}
	return proof, err
}

// SettingClock calls set, which sets the server's clock. During that time, changes that no host has
// made are effects of the clock: shifted TTLs change and end leases.
func (o *Observer) SettingClock(rate float64, set func() (string, error)) (string, error) {
	o.Drain() // these changes came before the clock was set
	o.server.Shifting(true)
	if o.far != nil {
		o.far.Set(true, 0)
		defer func() { o.far.Set(false, rate) }()
	}
	proof, err := set()
	if err == nil {
		o.Settle(clockSettleLimit)
	}
	o.server.Shifting(false)
	return proof, err
}

// ClockStep returns the first step of a distant server's clock that no fault has caused, or 0.
func (o *Observer) ClockStep() time.Duration {
	if o.far == nil {
		return 0
	}
	return o.far.Step()
}

// Evicting is called with true before the server's memory is limited, and with false after that.
func (o *Observer) Evicting(now bool) {
	o.Drain() // these changes came before the limit
	o.server.Evicting(now)
}

// await waits until the observer is connected. It does not wait for a replica without a master.
func (o *Observer) await(ctx context.Context) error {
	for {
		err := o.attach(ctx)
		if err == nil || errors.Is(err, errNoMaster) {
			return nil
		}
		if text := err.Error(); strings.Contains(text, "unknown command") || strings.Contains(text, "NOPERM") {
			return fmt.Errorf("node %s: cannot record the lock: the server must let us follow it like a replica (PSYNC): %w", o.Node, err)
		}
		if concurrent.Sleep(ctx, attachPeriod) != nil {
			return fmt.Errorf("node %s: cannot record the lock: %w", o.Node, errors.Join(err, context.Cause(ctx)))
		}
	}
}
