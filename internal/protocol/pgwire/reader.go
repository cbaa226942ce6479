package pgwire

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/jackc/pgx/v5/pgtype"
)

// Reader finds the statements in the messages of one client, for a caller that passes them on itself.
type Reader struct {
	conn  *conn
	found collector
}

type collector []Statement

func (c *collector) Send(_ context.Context, s Statement) func(Outcome) {
	*c = append(*c, s)
	return nil
}

func (*collector) Lost(error) {}

func (*collector) Close() {}

// Read returns the statements that a whole message runs.
func (r *Reader) Read(message []byte) ([]Statement, error) {
	if r.conn == nil {
		r.conn = &conn{
			session: &r.found, toServer: bufio.NewWriter(io.Discard),
			prepared: map[string]*prepared{}, portals: map[string]*Statement{}, types: pgtype.NewMap(),
		}
	}
	r.found, r.conn.awaited = nil, nil
	err := r.conn.request(message[0], message[headSize:])
	return r.found, err
}

const headSize = 5

// MessageSize returns the size of the first message in b, or 0 if it is not complete. It works after the login, in
// both directions.
func MessageSize(b []byte) (int, error) {
	if len(b) < headSize {
		return 0, nil
	}
	switch size := 1 + int(binary.BigEndian.Uint32(b[1:])); {
	case size < headSize || size > maxSize:
		return 0, fmt.Errorf("message %q has the impossible length %d", b[0], size-1)
	case size <= len(b):
		return size, nil
	}
	return 0, nil
}
