package host

import (
	"bytes"
	"encoding/json"
)

// Lines is the harness's side of the protocol for a caller that reads and writes the pipes itself. Replies
// go to Request.OnReply.
type Lines struct {
	client Client
	rest   []byte // an incomplete line
}

// NewLines returns a Lines that passes the events of the host to events.
func NewLines(events func(Event)) *Lines {
	return &Lines{client: Client{events: events, waiting: map[int64]waiter{}}}
}

// Encode returns the line of a request, and expects its reply.
func (l *Lines) Encode(r Request) ([]byte, error) {
	b, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	return append(b, '\n'), l.client.expect(r.ID, waiter{heard: r.OnReply, reply: make(chan Reply, 1), init: r.Init})
}

// Feed handles output of the host. An error wraps ErrProtocol.
func (l *Lines) Feed(b []byte) error {
	for l.rest = append(l.rest, b...); ; {
		line, rest, whole := bytes.Cut(l.rest, []byte("\n"))
		if len(line) > MaxLine {
			return errLong
		}
		if !whole {
			return nil
		}
		l.rest = rest
		if err := l.client.line(bytes.TrimSpace(line)); err != nil {
			return err
		}
	}
}
