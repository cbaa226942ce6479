package pgwire

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"
)

// conn reads and forwards the messages of one connection. One goroutine handles requests, and
// another one handles replies.
type conn struct {
	session                Session
	ctx                    context.Context
	fromClient, fromServer *bufio.Reader
	toClient, toServer     *bufio.Writer
	lost                   atomic.Bool

	// The fields below are used only for requests.
	prepared map[string]*prepared
	portals  map[string]*Statement // nil for an empty statement, and after the first Execute message
	types    *pgtype.Map
	unsent   bool // toServer may still buffer a complete statement

	mu      sync.Mutex
	awaited []awaited // oldest first

	// The fields below are used only for replies.
	failure       string // after an error: the error of the statements that the server skips until the next Sync
	inTransaction bool
	uncommitted   []awaited // statements that succeeded, but are committed only with the next ReadyForQuery message
	executed      func()    // see Breaker; nil unless the replies are withheld
}

type prepared struct {
	template
	types []uint32 // types of the parameters; guarded by conn.mu
}

// awaited is a reply that the server has not sent yet.
type awaited struct {
	request  byte // a letter from the constants below
	kind     Kind
	report   func(Outcome) // may be nil
	limit    uint32        // the server pauses after this number of rows
	prepared *prepared
}

// Types of requests, grouped by the kind of reply, for take.
const (
	statement   = "E"   // an Execute message, or one statement of a Query message
	description = "D"   // a description of a prepared statement
	ready       = "SQF" // a Sync, Query or FunctionCall message, whose reply ends with ReadyForQuery
)

const bufferSize = 32 << 10

func newConn(ctx context.Context, session Session, client, server net.Conn) *conn {
	c := &conn{
		session: session, ctx: ctx,
		toClient: bufio.NewWriterSize(client, bufferSize), toServer: bufio.NewWriterSize(server, bufferSize),
		prepared: map[string]*prepared{}, portals: map[string]*Statement{}, types: pgtype.NewMap(),
		awaited: []awaited{{request: 'Q'}}, // the reply to a login also ends with ReadyForQuery
	}
	c.fromClient = bufio.NewReaderSize(flushingReader{client, c.toServer}, bufferSize)
	c.fromServer = bufio.NewReaderSize(flushingReader{server, c.toClient}, bufferSize)
	return c
}

// flushingReader flushes the forwarded data before each read, because the read may block.
type flushingReader struct {
	io.Reader
	to *bufio.Writer
}

func (r flushingReader) Read(b []byte) (int, error) {
	if err := r.to.Flush(); err != nil {
		return 0, err
	}
	return r.Reader.Read(b)
}

// maxSize is PostgreSQL's limit for a message.
const maxSize = 1 << 30

// relay forwards messages until one side closes the connection. It calls follow before it forwards
// a message.
func (c *conn) relay(to *bufio.Writer, from *bufio.Reader, follow func(kind byte, body []byte) error) {
	for {
		head, err := from.Peek(5)
		if err != nil {
			return
		}
		kind, size := head[0], 1+int(binary.BigEndian.Uint32(head[1:]))
		if size < len(head) || size > maxSize {
			c.stopFollowing(fmt.Errorf("message %q has the impossible length %d", kind, size-1))
		}
		if c.lost.Load() {
			_ = forward(to, from, math.MaxInt) // any error ends the connection anyway
			return
		}
		if size > from.Size() && kind != 'D' && kind != 'd' { // follow needs the whole message, except for rows and COPY data
			from = bufio.NewReaderSize(from, max(size, 2*from.Size()))
		}
		message, err := from.Peek(min(size, from.Size()))
		if err != nil {
			return
		}
		if err := follow(kind, message[len(head):]); errors.Is(err, errBroken) {
			return
		} else if err != nil {
			c.stopFollowing(err)
		}
		if err := forward(to, from, size); err != nil {
			return
		}
	}
}

func forward(to *bufio.Writer, from *bufio.Reader, size int) error {
	for size > 0 {
		if _, err := from.Peek(1); err != nil {
			return err
		}
		part, _ := from.Peek(min(size, from.Buffered())) // these bytes are already in the buffer
		if _, err := to.Write(part); err != nil {
			return err
		}
		_, _ = from.Discard(len(part))
		size -= len(part)
	}
	return nil
}

func (c *conn) stopFollowing(reason error) {
	if !c.lost.Swap(true) {
		c.session.Lost(reason)
	}
}

func (c *conn) request(kind byte, body []byte) error {
	// Send may delay a statement. Earlier statements must not wait for that, so send them first. The
	// Bind message of the delayed statement stays in the buffer, because the server takes the snapshot
	// of the statement when it gets this message.
	if c.unsent && strings.IndexByte("PBEQ", kind) >= 0 {
		_ = c.toServer.Flush() // the next write returns the error, too
	}
	c.unsent = strings.IndexByte("PBD", kind) < 0
	switch kind {
	case 'Q':
		var m pgproto3.Query
		if err := m.Decode(body); err != nil {
			return err
		}
		statements := split(m.String)
		replies := make([]awaited, 0, len(statements)+1)
		for _, s := range statements {
			replies = append(replies, c.send(s.bind(nil)))
		}
		if len(statements) == 0 {
			replies = append(replies, awaited{request: 'E'})
		}
		c.await(append(replies, awaited{request: 'Q'})...)
	case 'P':
		var m pgproto3.Parse
		if err := m.Decode(body); err != nil {
			return err
		}
		p := &prepared{types: m.ParameterOIDs}
		if statements := split(m.Query); len(statements) > 0 {
			p.template = statements[0] // the server rejects a second statement here
		}
		c.prepared[m.Name] = p
	case 'B':
		return c.bind(body)
	case 'E':
		var m pgproto3.Execute
		if err := m.Decode(body); err != nil {
			return err
		}
		s, ok := c.portals[m.Portal]
		if !ok {
			return fmt.Errorf("unknown portal %q", m.Portal)
		}
		reply := awaited{request: 'E'}
		if s != nil {
			reply = c.send(*s)
			c.portals[m.Portal] = nil // another Execute message only fetches more rows
		}
		reply.limit = m.MaxRows
		c.await(reply)
	case 'D', 'C':
		if len(body) < 2 {
			return fmt.Errorf("message %q has no name", kind)
		}
		name := string(body[1 : len(body)-1])
		switch {
		case kind == 'D' && body[0] == 'S':
			c.await(awaited{request: 'D', prepared: c.prepared[name]})
		case kind == 'C' && body[0] == 'S':
			delete(c.prepared, name)
		case kind == 'C':
			delete(c.portals, name)
		}
	case 'S', 'F':
		c.await(awaited{request: kind})
	case 'c', 'd', 'f':
		// The server ignores a Sync between the start of a COPY and its data.
		c.mu.Lock()
		if last := len(c.awaited) - 1; last >= 0 && c.awaited[last].request == 'S' {
			c.awaited = c.awaited[:last]
		}
		c.mu.Unlock()
	case 'H', 'X', 'p':
	default:
		return fmt.Errorf("the client sent the unknown message %q", kind)
	}
	return nil
}

func (c *conn) bind(body []byte) error {
	var m pgproto3.Bind
	if err := m.Decode(body); err != nil {
		return err
	}
	s := c.prepared[m.PreparedStatement]
	if s == nil {
		return fmt.Errorf("unknown prepared statement %q", m.PreparedStatement)
	}
	c.mu.Lock()
	types := s.types
	c.mu.Unlock()
	values := make([]string, len(m.Parameters))
	for i, value := range m.Parameters {
		binary := len(m.ParameterFormatCodes) == 1 && m.ParameterFormatCodes[0] == 1 ||
			i < len(m.ParameterFormatCodes) && m.ParameterFormatCodes[i] == 1
		switch {
		case value == nil:
			values[i] = "NULL"
		case binary && i < len(types):
			values[i] = c.text(types[i], value)
		case binary:
			values[i] = c.text(0, value)
		default:
			values[i] = string(value)
		}
	}
	c.portals[m.DestinationPortal] = nil
	if s.text != "" {
		bound := s.bind(values)
		c.portals[m.DestinationPortal] = &bound
	}
	return nil
}

// text converts a binary value to PostgreSQL's text format. A value of an unknown type becomes a
// bytea.
func (c *conn) text(oid uint32, value []byte) string {
	if t, ok := c.types.TypeForOID(oid); ok {
		if v, err := t.Codec.DecodeValue(c.types, oid, pgtype.BinaryFormatCode, value); err == nil {
			if text, err := c.types.Encode(oid, pgtype.TextFormatCode, v, nil); err == nil {
				return string(text)
			}
		}
	}
	return fmt.Sprintf(`\x%x`, value)
}

func (c *conn) send(s Statement) awaited {
	return awaited{request: 'E', kind: s.Kind, report: c.session.Send(c.ctx, s)}
}

func (c *conn) await(replies ...awaited) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.awaited = append(c.awaited, replies...)
}

// take removes the oldest awaited reply and returns it, if it belongs to one of these types of
// request.
func (c *conn) take(requests string) (awaited, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.awaited) == 0 || strings.IndexByte(requests, c.awaited[0].request) < 0 {
		return awaited{}, false
	}
	a := c.awaited[0]
	c.awaited = c.awaited[1:]
	return a, true
}

func (c *conn) reply(kind byte, body []byte) error {
	switch kind {
	case 'R':
		// The server may offer SCRAM-SHA-256-PLUS, which binds the login to the TLS connection. This
		// fails, because only the proxy uses TLS, not the client. Replace the offer by an unknown
		// name, which the client ignores.
		if i := bytes.Index(body, []byte("-PLUS\x00")); i >= 0 {
			copy(body[i:], "-NONE")
		}
	case 'S':
		var m pgproto3.ParameterStatus
		if err := m.Decode(body); err != nil {
			return err
		}
		if m.Name == "standard_conforming_strings" && m.Value != "on" {
			return errors.New("standard_conforming_strings is off: the proxy cannot tell where a string ends")
		}
	case 't':
		var m pgproto3.ParameterDescription
		if err := m.Decode(body); err != nil {
			return err
		}
		a, ok := c.take(description)
		if !ok {
			return errors.New("the server described an unknown statement")
		}
		if a.prepared != nil {
			c.mu.Lock()
			a.prepared.types = m.ParameterOIDs
			c.mu.Unlock()
		}
	case 'C', 'I', 's':
		a, ok := c.take(statement)
		if !ok {
			return errors.New("the server completed an unknown statement")
		}
		c.complete(a, string(bytes.TrimRight(body, "\x00")))
	case 'E':
		var m pgproto3.ErrorResponse
		if err := m.Decode(body); err != nil {
			return err
		}
		c.failure = fmt.Sprintf("%s (SQLSTATE %s)", m.Message, m.Code)
		if !c.inTransaction {
			for _, a := range c.uncommitted {
				a.end(Outcome{Error: "undone: " + c.failure})
			}
			c.uncommitted = c.uncommitted[:0]
		}
		c.fail()
	case 'Z':
		if c.failure != "" {
			c.fail()
		}
		if _, ok := c.take(ready); !ok || len(body) == 0 {
			return errors.New("the server reported that it is ready, but has not completed each statement")
		}
		c.inTransaction = body[0] != 'I'
		c.failure, c.uncommitted = "", c.uncommitted[:0]
	case '1', '2', '3', 'A', 'c', 'D', 'd', 'G', 'H', 'K', 'N', 'n', 'T', 'V', 'v', 'W':
	default:
		return fmt.Errorf("the server sent the unknown message %q", kind)
	}
	return nil
}

// complete reports a successful statement.
func (c *conn) complete(a awaited, tag string) {
	o := Outcome{Rows: pgconn.NewCommandTag(tag).RowsAffected()}
	if tag == "" {
		o.Rows = int64(a.limit)
	}
	switch a.kind {
	case Begin:
		c.inTransaction = true
	case Commit, Rollback:
		c.inTransaction, c.uncommitted = false, c.uncommitted[:0]
		if a.kind == Commit && tag == "ROLLBACK" {
			o.Error = "the server rolled back, because an earlier statement of the transaction had failed"
		}
	default:
		if !c.inTransaction {
			c.uncommitted = append(c.uncommitted, a)
		}
	}
	o.InTransaction = c.inTransaction
	a.end(o)
	c.askBreaker()
}

const skippedBecause = "not run: "

// fail reports the failed statement, and the later statements that the server skips.
func (c *conn) fail() {
	for {
		a, ok := c.take(statement + description)
		if !ok {
			return
		}
		if a.request != 'E' {
			continue
		}
		skipped := strings.HasPrefix(c.failure, skippedBecause)
		c.inTransaction = c.inTransaction && (skipped || a.kind != Commit)
		a.end(Outcome{Error: c.failure, InTransaction: c.inTransaction})
		if !skipped {
			c.failure = skippedBecause + c.failure
		}
	}
}

// end reports an unknown result for all statements without a reply.
func (c *conn) end() {
	if c.lost.Load() {
		return
	}
	for _, a := range append(c.uncommitted, c.awaited...) {
		a.end(Outcome{Error: NoReply})
	}
}

func (a awaited) end(o Outcome) {
	if a.report != nil {
		a.report(o)
	}
}
