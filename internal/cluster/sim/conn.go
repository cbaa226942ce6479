package sim

import (
	"bytes"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	noderesp "lockchaos/internal/cluster/sim/node/resp"
	"lockchaos/internal/protocol/resp"
)

// Errors of a connection. Their texts are the same on every system, because histories contain them.
var (
	errRefused        = netError("dial", errors.New("connection refused"))
	errDialTimeout    = netError("dial", os.ErrDeadlineExceeded)
	errUnacknowledged = netError("read", errors.New("connection timed out"))
	errReset          = netError("read", errors.New("connection reset by peer"))
	errTimeout        = netError("read", os.ErrDeadlineExceeded)
	errClosed         = netError("read", net.ErrClosed)
	// errNoHello is a timeout during the handshake, after which go-redis does not repeat a command. Here the handshake is
	// part of the first command, see setupReply. So the error must not look like a timeout.
	errNoHello = errors.New(errTimeout.Error())
)

func netError(op string, err error) error {
	return &net.OpError{Op: op, Net: "simulated link", Err: err}
}

// conn is the client's end of a connection to a node. It carries RESP 2. Write never blocks.
type conn struct {
	link    *link
	process *process
	number  int64 // orders the connections of a link that wake at the same instant

	// direct makes the node run each command at once. No fault of a link has an effect.
	direct bool
	// pooled makes Write replace a stream that broke while it was idle. With a real socket, the pool
	// of go-redis does this itself.
	pooled bool
	// thin means that the client takes each reply from its message, so no reply is encoded.
	thin bool
	// search is set on a connection to a Sentinel.
	search *masterSearch
	// isStandIn drops each command, see standIn.
	isStandIn bool

	// These fields are guarded by the cluster's mutex.
	stream        *stream
	changed       sync.Cond // wakes Read
	written       resp.Stream
	words         [][]byte
	received      bytes.Buffer
	instant       bool // the received bytes have not used the link
	stateful      bool // the client has a transaction or a subscription, so it must notice a broken stream
	asksForMaster bool // with its last command
	closed        bool
	isAwaited     bool // Read waits for bytes
	deadline      time.Time
	alarm         time.Time // when a timer will wake Read
}

// dial opens a connection. It never fails: if the node is down, the first Read fails. See dialer.
func (l *link) dial(p *process) *conn {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	return l.newConn(p)
}

func (l *link) newConn(p *process) *conn {
	k := &conn{link: l, process: p, number: l.number()}
	k.changed.L = &l.c.mu
	k.stream = newStream(k)
	p.conns = append(slices.DeleteFunc(p.conns, func(x *conn) bool { return x.closed }), k)
	return k
}

func (k *conn) Write(b []byte) (int, error) {
	k.link.c.mu.Lock()
	defer k.link.c.mu.Unlock()
	if err := k.writable(); err != nil {
		return 0, err
	}
	k.written.Each(b, func(b []byte) (length int, err error) {
		if b[0] != '*' {
			return 0, resp.ErrProtocol
		}
		if k.words, length, err = resp.Command(b, k.words[:0]); length > 0 && len(k.words) > 0 {
			all, args := string(b[:length]), make([]string, len(k.words)) // the words share one allocation
			for i, w := range k.words {
				args[i] = all[cap(b)-cap(w):][:len(w)]
			}
			k.send(newMessage(k.link, args...))
		}
		return length, err
	})
	if k.written.Lost() {
		return 0, resp.ErrProtocol
	}
	return len(b), nil
}

func (k *conn) writable() error {
	switch {
	case k.process.ended:
		return errKilled
	case k.closed:
		return errClosed
	case k.stream.err != nil && k.pooled && !k.stateful:
		k.stream = newStream(k)
	}
	return nil
}

func (k *conn) send(m *message) {
	k.asksForMaster = k.search != nil && len(m.args) > 1 && strings.EqualFold(m.args[1], "get-master-addr-by-name")
	switch {
	case m.is("WATCH"), m.is("MULTI"), m.is("SUBSCRIBE"):
		k.stateful = true
	case m.is("UNWATCH"), m.is("EXEC"):
		k.stateful = false
	case m.is("PING") && k.putsOffPing():
		return
	}
	if reply := setupReply(m); reply != nil && k.stream.idle() {
		k.receive(reply, true)
	} else if k.direct {
		k.receive(k.link.c.runNow(m), true)
	} else if !k.isStandIn {
		k.stream.send(m)
	}
}

// setupReply returns the reply to a command that only sets up a client, or nil for other commands.
//
// These replies take no time. go-redis holds a mutex while it waits for them, and virtual time stops
// for ever if another goroutine needs this mutex. The handshake of the stream takes the time instead.
func setupReply(m *message) any {
	with := func(word string) bool { return len(m.args) > 1 && strings.EqualFold(m.args[1], word) }
	switch {
	case m.is("HELLO"): // clients then use RESP 2
		return noderesp.Error("ERR unknown command 'HELLO'")
	case m.is("CLIENT") && (with("SETINFO") || with("SETNAME")), m.is("SELECT") && with("0"):
		return noderesp.Status("OK")
	case m.is("SENTINEL") && with("SENTINELS") && m.link.server.monitor != nil:
		return m.link.server.monitor.listOthers()
	}
	return nil
}

// receive passes a reply to Read.
func (k *conn) receive(reply any, instant bool) {
	if k.thin {
		reply = nil
	}
	k.received.Write(noderesp.Append(k.received.AvailableBuffer(), reply))
	k.instant = instant
	k.changed.Broadcast()
}

func (k *conn) Read(b []byte) (int, error) {
	k.link.c.mu.Lock()
	defer k.link.c.mu.Unlock()
	if !k.instant || k.received.Len() == 0 {
		if err := k.readable(); err != nil {
			return 0, err
		}
	}
	if k.asksForMaster {
		k.asksForMaster = false
		k.search.keepFirstAnswer(k)
	}
	return k.received.Read(b)
}

// readable waits until bytes have arrived, and the host may read them.
func (k *conn) readable() error {
	c := k.link.c
	err := k.await()
	if err != nil { // many connections can fail at one instant, for example at the deadline of a quorum
		c.unlocked(func() { k.link.timers.InOrder(k.number) })
	}
	for {
		switch killed := k.process.gate(k.link.timers, k.number); {
		case killed != nil:
			return killed
		case err != nil:
			return err
		case k.closed:
			return errClosed
		case !k.stateful || k.search == nil || !k.search.isUnderWay():
			return nil
		}
		c.unlocked(func() { time.Sleep(k.link.timers.Align(10 * time.Millisecond)) })
	}
}

// await waits until there are bytes to read.
func (k *conn) await() error {
	for {
		now, limited := time.Now(), !k.deadline.IsZero()
		switch {
		case k.closed, k.process.ended:
			return errClosed
		case limited && !now.Before(k.deadline) && k.stream.awaitsHandshake():
			return errNoHello
		case limited && !now.Before(k.deadline):
			return errTimeout
		case k.received.Len() > 0:
			return nil
		case k.stream.err != nil:
			return k.stream.err
		case limited && (!k.alarm.After(now) || k.alarm.After(k.deadline)):
			// Each command moves the deadline. To save time, an earlier timer stays until it fires.
			k.alarm = k.deadline
			k.link.c.after(k.deadline.Sub(now), k.changed.Broadcast)
		}
		k.isAwaited = true
		k.changed.Wait()
		k.isAwaited = false
	}
}

// Close ends the client's side. Commands that are on their way still reach the node.
func (k *conn) Close() error {
	k.link.c.mu.Lock()
	defer k.link.c.mu.Unlock()
	k.close()
	return nil
}

func (k *conn) close() {
	k.closed = true
	k.stream.unsent = nil
	k.stream.serve()
	k.changed.Broadcast()
}

func (k *conn) SetReadDeadline(t time.Time) error {
	k.link.c.mu.Lock()
	defer k.link.c.mu.Unlock()
	k.deadline = t
	k.changed.Broadcast()
	return nil
}

func (k *conn) SetDeadline(t time.Time) error    { return k.SetReadDeadline(t) }
func (k *conn) SetWriteDeadline(time.Time) error { return nil }
func (k *conn) LocalAddr() net.Addr              { return address(k.link.host) }
func (k *conn) RemoteAddr() net.Addr             { return address(k.link.server.name) }

// address is the name of a host or node, as a network address.
type address string

const port = "6379"

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) + ":" + port }
