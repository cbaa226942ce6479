package witness

import (
	"bytes"
	"slices"
	"strings"

	"lockchaos/internal/protocol/resp"
)

// requests handles the data from the client to the server.
type requests struct {
	decide   func(command [][]byte) Order
	rest     []byte // an incomplete command
	args     [][]byte
	order    Order // what to do with the command in args
	out      []byte
	expected []expected

	watching bool    // the client has sent WATCH. An EXEC of ours would end the watch
	multi    bool    // the client is in its own transaction
	orders   []Order // the order of each command in that transaction
	silent   bool    // the client wants no replies, after CLIENT REPLY OFF
	skip     bool    // the client does not want the next reply, after CLIENT REPLY SKIP
}

// rewrite returns the data that the server gets instead of b.
func (r *requests) rewrite(b []byte) []byte {
	if len(r.rest) > 0 {
		r.rest = append(r.rest, b...)
		b = r.rest
	}
	r.out = r.out[:0]
	at, sent := 0, 0 // b[:sent] is already in out
	for at < len(b) {
		args, n, err := resp.Command(b[at:], r.args[:0])
		if err != nil { // the server reports the error to the client, and closes the connection
			r.rest = nil
			return append(r.out, b[sent:]...)
		}
		if n == 0 {
			break
		}
		r.args = args
		if len(args) > 0 && !r.passes(args) { // an empty line is not answered
			r.out = append(r.out, b[sent:at]...)
			sent = at + n
			r.out = r.command(r.out, b[at:sent])
		}
		at += n
	}
	out := b[:at]
	if sent > 0 {
		r.out = append(r.out, b[sent:at]...)
		out = r.out
	}
	if rest := b[at:]; at > 0 || len(r.rest) == 0 {
		r.rest = append([]byte(nil), rest...)
	}
	return out
}

// passes reports whether the witness forwards a command and its reply unchanged.
func (r *requests) passes(args [][]byte) bool {
	if special[string(upper(args[0], new([16]byte)))] {
		return false
	}
	r.order = r.decide(args)
	if o := &r.order; o.wrapped() || o.Send != nil || o.Done != nil || o.Then != nil || r.silent || r.skip {
		return false
	}
	if r.multi {
		r.orders = append(r.orders, Order{})
	}
	r.plain()
	return true
}

// special are the commands that change how a connection works.
var special = map[string]bool{
	"SUBSCRIBE": true, "PSUBSCRIBE": true, "SSUBSCRIBE": true, "UNSUBSCRIBE": true, "PUNSUBSCRIBE": true, "SUNSUBSCRIBE": true,
	"WATCH": true, "UNWATCH": true, "MULTI": true, "EXEC": true, "DISCARD": true,
	"CLIENT": true, "MONITOR": true, "RESET": true, "SYNC": true, "PSYNC": true,
}

// blocking are the commands that can wait for other clients. In a transaction they do not wait.
var blocking = map[string]bool{
	"BLPOP": true, "BRPOP": true, "BRPOPLPUSH": true, "BLMOVE": true, "BLMPOP": true,
	"BZPOPMIN": true, "BZPOPMAX": true, "BZMPOP": true, "XREAD": true, "XREADGROUP": true,
}

// upper returns the name of a command in upper case, without allocating memory. It cuts off names
// after 16 bytes, which is enough for all names that are compared.
func upper(name []byte, buf *[16]byte) []byte {
	n := copy(buf[:], name)
	for i, b := range buf[:n] {
		if 'a' <= b && b <= 'z' {
			buf[i] = b - 'a' + 'A'
		}
	}
	return buf[:n]
}

// command appends to out the data that the server gets instead of the command in r.args.
func (r *requests) command(out, raw []byte) []byte {
	name := string(upper(r.args[0], new([16]byte)))
	if !special[name] {
		return r.wrap(out, raw, &r.order, !blocking[name])
	}
	if r.refused(name) {
		r.plain()
		return append(out, raw...)
	}
	if r.multi && (name == "CLIENT" || name == "UNWATCH") {
		r.orders = append(r.orders, Order{})
	}
	switch name {
	case "SYNC", "PSYNC":
		return r.refuse(out, name, "a replica must connect to its master directly")
	case "CLIENT":
		if len(r.args) == 3 && bytes.EqualFold(r.args[1], []byte("REPLY")) {
			return r.reply(out, raw, strings.ToUpper(string(r.args[2])))
		}
	case "MONITOR", "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE":
		if r.multi {
			return r.refuse(out, name, "send it outside of MULTI")
		}
		r.expected = append(r.expected, expected{mode: name, count: len(r.args) - 1})
		return append(out, raw...)
	case "RESET":
		o := r.decide(r.args)
		*r = requests{decide: r.decide, rest: r.rest, args: r.args, out: r.out, expected: r.expected}
		r.expected = append(r.expected, expected{mode: name})
		out = append(out, raw...)
		if o.Then != nil {
			out = resp.Append(out, o.Then...)
			r.expect(1, dropReply)
		}
		return out
	case "WATCH":
		r.watching = true
	case "UNWATCH":
		r.watching = r.watching && r.multi
	case "MULTI":
		r.multi = true
	case "EXEC", "DISCARD":
		orders := r.orders
		r.multi, r.watching, r.orders = false, false, nil
		if name == "EXEC" && slices.ContainsFunc(orders, func(o Order) bool { return o.wrapped() || o.Done != nil }) {
			r.expect(1, execReply(orders))
			return append(out, raw...)
		}
	}
	r.plain()
	return append(out, raw...)
}

// refused reports whether the server answers the command in r.args with an error, and keeps its
// transaction and its watched keys.
func (r *requests) refused(name string) bool {
	switch name {
	case "MULTI", "UNWATCH", "RESET":
		return len(r.args) > 1
	case "DISCARD":
		return len(r.args) > 1 || !r.multi
	case "EXEC":
		return !r.multi
	}
	return false
}

// wrap appends a command together with its looks.
func (r *requests) wrap(out, raw []byte, order *Order, atomic bool) []byte {
	o := *order
	if o.Send != nil {
		raw = resp.Encode(o.Send...)
	}
	atomic = atomic && o.wrapped() && !r.multi && !r.watching
	count, combine := o.size(), o.reply
	if atomic {
		out = append(out, "*1\r\n$5\r\nMULTI\r\n"...)
		count, combine = count+2, o.executed
	}
	if r.multi {
		r.orders = append(r.orders, o)
		combine = o.accepted
	}
	out = o.appendLooks(out)
	out = o.appendLooks(append(out, raw...))
	if atomic {
		out = append(out, "*1\r\n$4\r\nEXEC\r\n"...)
	}
	r.expect(count, combine)
	return out
}

// reply handles CLIENT REPLY. The server always replies, because we need its replies.
func (r *requests) reply(out, raw []byte, mode string) []byte {
	switch {
	case r.multi:
		return r.refuse(out, "CLIENT REPLY", "send it outside of MULTI")
	case mode == "OFF":
		r.silent = true
		return out
	case mode == "SKIP":
		r.skip = !r.silent
		return out
	case mode == "ON":
		r.silent, r.skip = false, false
	}
	r.plain()
	return append(out, raw...)
}

// refuse sends an error to the client. The server gets an unknown command instead, so that an open
// transaction also fails.
func (r *requests) refuse(out []byte, name, advice string) []byte {
	r.expect(1, func([][]byte) ([]byte, error) {
		return []byte("-ERR lockchaos does not support " + name + " here: " + advice + "\r\n"), nil
	})
	return resp.Append(out, "LOCKCHAOS.REFUSES", name)
}

// plain makes the client get the next reply unchanged.
func (r *requests) plain() {
	if r.silent || r.skip {
		r.expect(1, dropReply)
		return
	}
	if n := len(r.expected); n > 0 && r.expected[n-1].plain > 0 {
		r.expected[n-1].plain++
		return
	}
	r.expected = append(r.expected, expected{plain: 1})
}

func (r *requests) expect(count int, combine func([][]byte) ([]byte, error)) {
	if r.silent || r.skip {
		r.skip = false
		wanted := combine
		combine = func(replies [][]byte) ([]byte, error) {
			_, err := wanted(replies)
			return nil, err
		}
	}
	r.expected = append(r.expected, expected{count: count, combine: combine})
}

// dropReply drops replies that the client must not get.
func dropReply([][]byte) ([]byte, error) { return nil, nil }
