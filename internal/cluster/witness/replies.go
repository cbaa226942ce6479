package witness

import (
	"bytes"
	"fmt"
	"strconv"

	"lockchaos/internal/protocol/resp"
)

// replies handles the data from the server to the client.
type replies struct {
	stream   resp.Replies
	expected []expected // descriptions of the next replies, in their order
	ready    []byte     // data that the client can read now
	err      error

	hold bool   // the current reply must be complete before the client gets any of it
	held []byte // the replies to the current command
	ends []int  // the end of each reply in held
	got  [][]byte

	subscriptions resp.Subscriptions
	monitoring    bool
}

// take handles data from the server. It returns the number of bytes at the start of b that the
// client gets unchanged. All later data for the client is in r.ready. next returns the descriptions
// of the replies that follow.
func (r *replies) take(b []byte, next func() []expected) (direct int, err error) {
	for at := 0; at < len(b); {
		if r.stream.Between() {
			if len(r.expected) == 0 {
				r.expected = next()
			}
			r.hold = r.holds(b[at])
		}
		n, end, err := r.stream.Next(b[at:])
		if err != nil {
			return direct, fmt.Errorf("cannot read a reply of the server: %w", err)
		}
		part := b[at : at+n]
		switch {
		case r.hold:
			r.held = append(r.held, part...)
		case direct == at:
			direct += n
		default:
			r.ready = append(r.ready, part...)
		}
		at += n
		switch {
		case end && r.hold:
			if err := r.complete(); err != nil {
				return direct, err
			}
		case end && len(r.expected) > 0:
			r.answered()
		}
	}
	return direct, nil
}

// holds reports whether the client must wait until a reply is complete. kind is the first byte of
// the reply.
func (r *replies) holds(kind byte) bool {
	switch {
	case kind == '>', kind == '+' && r.monitoring, kind == '*' && r.subscriptions.Untyped:
		return true
	case len(r.expected) == 0: // for example an error before the server closes the connection
		return false
	}
	return r.expected[0].plain == 0
}

// answered counts a reply to the first command in expected.
func (r *replies) answered() {
	if r.expected[0].plain--; r.expected[0].plain <= 0 {
		r.expected = r.expected[1:]
	}
}

// complete handles the last reply in held.
func (r *replies) complete() error {
	from := 0
	if len(r.ends) > 0 {
		from = r.ends[len(r.ends)-1]
	}
	reply := r.held[from:]
	message := r.message(reply)
	if message || len(r.expected) == 0 || r.expected[0].combine == nil {
		if !message && len(r.expected) > 0 {
			r.changed(r.expected[0].mode, reply)
			r.answered()
		}
		r.ready = append(r.ready, reply...)
		r.held = r.held[:from]
		return nil
	}
	if r.ends = append(r.ends, len(r.held)); len(r.ends) < r.expected[0].count {
		return nil
	}
	r.got, from = r.got[:0], 0
	for _, end := range r.ends {
		r.got, from = append(r.got, r.held[from:end]), end
	}
	own, err := r.expected[0].combine(r.got)
	r.ready = append(r.ready, own...)
	r.held, r.ends = r.held[:0], r.ends[:0]
	r.answered()
	return err
}

// message reports whether a reply is a message that no command asked for, or the confirmation of a
// subscription.
func (r *replies) message(reply []byte) bool {
	if reply[0] == '+' {
		return r.monitoring && reply[1] >= '0' && reply[1] <= '9'
	}
	oldest := &expected{}
	if len(r.expected) > 0 {
		oldest = &r.expected[0]
	}
	message, answered := r.subscriptions.Read(reply, oldest.mode, &oldest.count)
	if answered {
		r.expected = r.expected[1:]
	}
	return message
}

// changed handles the reply to a command such as MONITOR, after which the server sends messages by
// itself, or RESET, which stops them.
func (r *replies) changed(mode string, reply []byte) {
	switch {
	case reply[0] != '+':
	case mode == "MONITOR":
		r.monitoring = true
	case mode == "RESET":
		r.monitoring, r.subscriptions = false, resp.Subscriptions{}
	}
}

// execReply returns a function that makes the reply to the client's own EXEC.
func execReply(orders []Order) func(replies [][]byte) ([]byte, error) {
	return func(replies [][]byte) ([]byte, error) {
		done, messages := resp.Split(replies[0])
		if done == nil { // the server refused the EXEC, or a watched key had changed
			for _, o := range orders {
				var err error
				if o.Around != nil {
					_, err = o.Around.Done(nil, nil, replies[0])
				} else if o.Done != nil && !o.wrapped() {
					_, err = o.Done(nil, nil, replies[0])
				}
				if err != nil {
					return nil, err
				}
			}
			return replies[0], nil
		}
		all := append(messages, "*"+strconv.Itoa(len(orders))+"\r\n"...)
		for _, o := range orders {
			own, err := o.reply(done[:o.size()])
			if err != nil {
				return nil, err
			}
			all, done = append(all, own...), done[o.size():]
		}
		return all, nil
	}
}

// size returns the number of replies to the looks and the command.
func (o *Order) size() int { return 2*o.commandsPerSide() + 1 }

// ownIndex returns the index of the reply to the client's command.
func (o *Order) ownIndex() int { return o.commandsPerSide() }

// reply returns the client's reply. done has the replies to the looks and the command.
func (o *Order) reply(done [][]byte) ([]byte, error) {
	if why := o.refusedLook(done); why != nil {
		return why, nil
	}
	own := done[o.ownIndex()]
	if o.Around != nil {
		return o.Around.Done(done[o.commandsPerSide()-1], done[len(done)-1], own)
	}
	if o.Done == nil {
		return own, nil
	}
	return o.Done(o.parseLooks(done), o.parseLooks(done[o.ownIndex()+1:]), own)
}

// executed returns the client's reply to a command that the witness has put into a transaction.
func (o *Order) executed(replies [][]byte) ([]byte, error) {
	queued := replies[1 : len(replies)-1]
	done, messages := resp.Split(replies[len(replies)-1])
	switch {
	case len(done) == o.size():
		own, err := o.reply(done)
		return append(messages, own...), err
	case replies[0][0] == '-': // the client may not use MULTI, so the commands have run without it
		return o.reply(queued)
	}
	if reply, _ := o.accepted(queued); reply[0] == '-' {
		return reply, nil
	}
	return replies[len(replies)-1], nil
}

// accepted returns the client's reply to a command in a transaction: QUEUED or an error.
func (o *Order) accepted(queued [][]byte) ([]byte, error) {
	if own := queued[o.ownIndex()]; own[0] == '-' {
		return own, nil
	}
	for _, q := range queued {
		if q[0] == '-' {
			return noPermission(q), nil
		}
	}
	return queued[o.ownIndex()], nil
}

// refusedLook returns an error for the client if the server refused a look.
func (o *Order) refusedLook(done [][]byte) []byte {
	for i, d := range done {
		if i != o.ownIndex() && bytes.HasPrefix(d, []byte("-NOPERM")) {
			return noPermission(d)
		}
	}
	return nil
}

func noPermission(why []byte) []byte {
	return []byte("-NOPERM lockchaos cannot look at the keys of this command: allow the user GET, HGETALL, ZRANGE, PTTL, TIME, MULTI and EXEC (" +
		resp.Text(why) + ")\r\n")
}
