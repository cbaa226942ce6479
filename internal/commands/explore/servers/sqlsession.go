package servers

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/protocol/pglogin"
)

// session is a connection of the stage to PostgreSQL.
type session struct {
	stage    *stage
	socket   *net.TCPConn
	fd       int32
	pid      uint32
	greeting []byte // what a client gets after its login

	user    *sqlConn // nil for that of the stage
	source  *source
	shared  bool   // the pooler has had it
	status  byte   // of the last ReadyForQuery
	waiting bool   // a statement has no reply yet
	whole   []byte // messages that have not been passed on
	partial []byte
	hides   byte // the kind of message that is dropped, up to the next ReadyForQuery

	settings map[string]string // as the server has reported them

	// These describe a pipeline, from its first Flush until its Sync.
	inPipeline bool
	owed       int  // replies that the server has not sent yet
	skips      bool // after an error, the server ignores all messages
}

// logIn opens a session with the settings of a client. User and database are always ours.
func (s *stage) logIn(parameters map[string]string) (*session, error) {
	addr, err := s.cluster.NodeAddr(stepping.NodeNames[0])
	if err != nil {
		return nil, err
	}
	config, err := pgconn.ParseConfig(pglogin.URL(addr, s.cluster.Password()))
	if err != nil {
		return nil, err
	}
	maps.Copy(config.RuntimeParams, parameters)
	delete(config.RuntimeParams, "user")
	delete(config.RuntimeParams, "database")
	config.ConnectTimeout = answerLimit
	conn, err := pgconn.ConnectConfig(s.ctx, config)
	if err != nil {
		return nil, err
	}
	// A slow write during the login starts a reader inside pgx, which would take the next reply away from us.
	if err := conn.SyncConn(s.ctx); err != nil {
		return nil, errors.Join(err, conn.Close(s.ctx))
	}
	open, err := conn.Hijack()
	if err != nil {
		return nil, errors.Join(err, conn.Close(s.ctx))
	}
	x := &session{stage: s, socket: open.Conn.(*net.TCPConn), pid: open.PID, status: 'I', settings: open.ParameterStatuses}
	x.fd = int32(s.descriptor(x.socket))
	messages := []pgproto3.BackendMessage{&pgproto3.AuthenticationOk{}}
	for _, name := range slices.Sorted(maps.Keys(open.ParameterStatuses)) {
		messages = append(messages, &pgproto3.ParameterStatus{Name: name, Value: open.ParameterStatuses[name]})
	}
	messages = append(messages, &pgproto3.BackendKeyData{ProcessID: open.PID, SecretKey: make([]byte, 4)}, &pgproto3.ReadyForQuery{TxStatus: x.status})
	for _, m := range messages {
		x.greeting, _ = m.Encode(x.greeting) // all are short
	}
	return x, nil
}

func (x *session) idle() bool { return x.status == 'I' && !x.waiting && !x.inPipeline }

// serve passes all that the server says by itself to a client.
func (x *session) serve(c *sqlConn) {
	x.user = c
	if x.source == nil {
		x.source = x.stage.watch(x.socket, nil, x.push)
	}
}

func (x *session) push() {
	err := x.read()
	x.source.closed = err != nil
	if x.waiting && err == nil {
		return
	}
	if said := x.take(); x.user.session == x && len(said) > 0 {
		x.user.post(stepping.Input{Push: said})
	}
	if x.user.session == x && err != nil {
		x.user.post(stepping.Input{Closed: true})
	}
}

func (x *session) read() error {
	n, err := x.socket.Read(x.stage.buf)
	all := append(x.partial, x.stage.buf[:n]...)
	x.partial = stepping.EachMessage(all, func(kind byte, body []byte) {
		if kind != x.hides {
			x.whole = binary.BigEndian.AppendUint32(append(x.whole, kind), uint32(len(body)+4))
			x.whole = append(x.whole, body...)
		}
		x.follow(kind, body)
	})
	return err
}

// follow applies a message of the server to the state of the session.
func (x *session) follow(kind byte, body []byte) {
	var setting pgproto3.ParameterStatus
	switch {
	case kind == 'Z':
		x.status = body[0]
		x.waiting, x.skips = false, false
		x.hides = 0
	case kind == 'S' && setting.Decode(body) == nil:
		x.settings[setting.Name] = setting.Value
	case !x.inPipeline:
	case kind == 'E':
		x.waiting, x.skips = false, true
	case strings.IndexByte(lastReplies, kind) >= 0:
		x.owed--
		x.waiting = x.owed > 0
	}
}

// The reply to Parse, Bind, Close, Describe or Execute ends with one of lastReplies.
const pipelineRequests, lastReplies = "PBCDE", "123TnCIs"

// expect notes which replies the server owes for some messages.
func (x *session) expect(messages []byte) {
	x.owed = 0
	stepping.EachMessage(messages, func(kind byte, _ []byte) {
		x.inPipeline = kind == 'H'
		if strings.IndexByte(pipelineRequests, kind) >= 0 && !x.skips {
			x.owed++
		}
	})
	x.waiting = !x.inPipeline || x.owed > 0
}

// failPipeline runs a statement that fails, and returns only its error.
func (x *session) failPipeline(sql string) ([]byte, error) {
	var messages []byte
	for _, m := range []pgproto3.FrontendMessage{&pgproto3.Parse{Query: sql}, &pgproto3.Bind{}, &pgproto3.Execute{}, &pgproto3.Flush{}} {
		messages, _ = m.Encode(messages) // all are short
	}
	reply, err := x.exchange(messages)
	const parsedAndBound = "1\x00\x00\x00\x042\x00\x00\x00\x04"
	return bytes.TrimPrefix(reply, []byte(parsedAndBound)), err
}

func (x *session) take() []byte {
	said := x.whole
	x.whole = nil
	return said
}

// exchange sends messages, and returns their reply. It returns nil if the statement waits for a lock or sleeps.
func (x *session) exchange(messages []byte) ([]byte, error) {
	x.expect(messages)
	_, err := x.socket.Write(messages)
	for began := time.Now(); err == nil && x.waiting; {
		switch {
		case readable(x.fd, 3*time.Millisecond):
			err = x.read()
		case x.user != nil && x.isBlocked():
			return nil, nil
		case time.Since(began) > answerLimit:
			err = fmt.Errorf("PostgreSQL did not answer within %s", answerLimit)
		}
	}
	return append([]byte{}, x.take()...), err
}

func (x *session) isBlocked() bool {
	waits, _ := x.stage.askSQL(fmt.Sprintf("SELECT wait_event_type IN ('Lock', 'Timeout') FROM pg_stat_activity WHERE pid = %d", x.pid)) // the stage keeps the error
	return waits == "t"
}

func (x *session) query(sql string) ([]byte, error) {
	return x.exchange([]byte(queryMessage(sql)))
}

// end returns when the server has freed the locks of the session. It keeps its socket open until then.
func (x *session) end() {
	if x.source != nil {
		x.source.closed = true
	}
	if x.waiting && x.user != nil && !x.stage.closing {
		_, _ = x.stage.askSQL(fmt.Sprintf("SELECT pg_terminate_backend(%d)", x.pid)) // the stage keeps the error
	}
	if !x.stage.closing {
		_ = x.socket.CloseWrite() // the server may have closed it
		_ = x.socket.SetReadDeadline(time.Now().Add(answerLimit))
		_, _ = io.Copy(io.Discard, x.socket)
	}
	abort(x.socket, nil)
}

// askSQL runs a statement as an operator, and returns its first value. The stage also keeps the error.
func (s *stage) askSQL(sql string) (value string, err error) {
	defer func() { s.err = cmp.Or(s.err, err) }()
	if s.operator == nil {
		s.operator, err = s.logIn(nil)
		if err != nil {
			return "", err
		}
	}
	reply, err := s.operator.query(sql)
	stepping.EachMessage(reply, func(kind byte, body []byte) {
		var row pgproto3.DataRow
		var refusal pgproto3.ErrorResponse
		if kind == 'D' && row.Decode(body) == nil && len(row.Values) > 0 {
			value = string(row.Values[0])
		}
		if kind == 'E' && refusal.Decode(body) == nil {
			err = fmt.Errorf("PostgreSQL: %s", refusal.Message)
		}
	})
	return value, err
}

// restoreTables gives each table the rows that it had before the first schedule, when the hosts had just started.
const restoreTables = `DO $$
DECLARE t record; stored text; first boolean := to_regnamespace('lockchaos') IS NULL;
BEGIN
	IF first THEN CREATE SCHEMA lockchaos; END IF;
	SET LOCAL session_replication_role = replica;
	FOR t IN SELECT oid::regclass AS name, format('lockchaos.t%s', oid) AS copy FROM pg_class
		WHERE relkind = 'r' AND relpersistence <> 't' AND relnamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema', 'lockchaos')
	LOOP
		IF first THEN
			EXECUTE format('CREATE TABLE %s AS SELECT * FROM ONLY %s', t.copy, t.name);
		ELSE
			EXECUTE format('DELETE FROM ONLY %s', t.name);
			SELECT string_agg(quote_ident(attname), ', ') INTO stored FROM pg_attribute own JOIN pg_attribute saved USING (attname)
				WHERE own.attrelid = t.name AND saved.attrelid = to_regclass(t.copy) AND own.attnum > 0 AND own.attgenerated = '';
			IF stored IS NOT NULL THEN EXECUTE format('INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %2$s FROM %s', t.name, stored, t.copy); END IF;
		END IF;
	END LOOP;
END $$`

// cleanDatabase frees all that earlier schedules have left.
func (s *stage) cleanDatabase() error {
	for _, x := range s.pooled {
		x.end()
	}
	s.pooled = nil
	for _, c := range slices.Clone(s.conns) {
		switch user := c.outer.(*sqlConn); {
		case user.session == nil || s.schedules == 1:
		case user.session.idle():
			if _, err := user.session.query("SELECT pg_advisory_unlock_all()"); err != nil {
				user.closeWith(err)
			}
		default:
			user.End()
			user.closeWith(errors.New("the transaction has outlasted its schedule"))
		}
	}
	_, err := s.askSQL(restoreTables)
	return err
}
