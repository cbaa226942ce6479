package tap

import (
	"bytes"
	"math"

	"lockchaos/internal/protocol/resp"
)

// replies finds the replies in the data from the server.
type replies struct {
	stream resp.Replies
	head   head
	hold   bool // the current reply may be rewritten, so the client gets no part of it yet
	lost   bool

	multi  bool
	queued []call // one for each command of the open transaction

	ready    bytes.Buffer // data for the client, from a rewritten reply on
	finishes []func()
	err      error
}

// notRun is the reply to a command whose transaction did not run.
var notRun = []byte("-EXECABORT\r\n")

// Read passes on the data of the server.
func (c *conn) Read(p []byte) (int, error) {
	r := &c.replies
	for r.ready.Len() == 0 && r.err == nil {
		var n int
		n, r.err = c.Conn.Read(p)
		n = c.take(p[:n])
		for _, finish := range r.finishes {
			finish()
		}
		r.finishes = r.finishes[:0]
		if r.err != nil || !r.lost && c.pairing.Ended() {
			c.stopReading()
		}
		if n > 0 {
			return n, nil
		}
	}
	if r.ready.Len() == 0 {
		return 0, r.err
	}
	return r.ready.Read(p)
}

func (c *conn) stopReading() {
	r := &c.replies
	if r.hold {
		r.ready.Write(r.head.kept)
	}
	abandon(r.queued...)
	r.lost, r.hold = true, false
	r.head, r.queued = head{}, nil
	c.giveUp()
}

// take returns the number of bytes at the start of b that the client gets as they are. All later data
// is in ready.
func (c *conn) take(b []byte) (direct int) {
	r := &c.replies
	for at := 0; at < len(b); {
		n, out := c.next(b[at:])
		if direct == at && out == nil {
			direct += n
		} else if out == nil {
			r.ready.Write(b[at : at+n])
		} else {
			r.ready.Write(out)
		}
		at += n
	}
	return direct
}

// next reads from b up to the end of a reply. Unless out is nil, the client gets it instead of these
// n bytes.
func (c *conn) next(b []byte) (n int, out []byte) {
	r := &c.replies
	if r.lost {
		return len(b), nil
	}
	if r.stream.Between() {
		r.hold = !r.multi && c.rewritesNext()
	}
	n, end, err := r.stream.Next(b)
	if err != nil {
		c.stopReading()
		return len(b), append([]byte{}, b...) // after the held part
	}
	limit := Limit
	if r.hold {
		limit, out = math.MaxInt, []byte{}
	}
	reply := r.head.add(b[:n], end, limit)
	if !end {
		return n, out
	}
	k := c.answered(reply)
	switch {
	case r.hold && k.Rewrite != nil:
		out = append(out, k.Rewrite(reply)...)
	case r.hold:
		out = reply
	}
	r.head, r.hold = head{}, false
	return n, out
}

func (c *conn) rewritesNext() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.calls) > 0 && c.calls[0].Rewrite != nil && c.calls[0].number == c.pairing.Next()
}

// answered handles a whole reply, and returns its call.
func (c *conn) answered(reply []byte) (k call) {
	r, number := &c.replies, c.pairing.Answers(reply)
	if number == 0 {
		return k
	}
	c.mu.Lock()
	if len(c.calls) > 0 && c.calls[0].number == number {
		k, c.calls[0], c.calls = c.calls[0], call{}, c.calls[1:]
	}
	c.mu.Unlock()
	if r.multi && string(reply) == resp.Queued {
		r.queued = append(r.queued, k)
		return k
	}
	switch {
	case k.role == begins && reply[0] == '+':
		r.multi = true
	case k.role == executes, k.role == discards && reply[0] == '+':
		r.endTransaction(reply)
	}
	r.tell(k, reply)
	return k
}

// endTransaction gives each queued command its part of the reply to EXEC.
func (r *replies) endTransaction(reply []byte) {
	ran, parts := reply[0] == '*' && reply[1] != '-', resp.Elements(reply)
	for i, k := range r.queued {
		switch {
		case !ran:
			r.tell(k, notRun)
		case len(parts) == len(r.queued):
			r.tell(k, parts[i])
		default: // the reply is cut off
			r.tell(k, nil)
		}
	}
	r.multi, r.queued = false, nil
}

func (r *replies) tell(k call, reply []byte) {
	if k.Answered != nil {
		r.finishes = append(r.finishes, k.Answered(reply))
	}
}
