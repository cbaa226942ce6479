package tap

import (
	"bytes"

	"lockchaos/internal/protocol/resp"
)

// commands finds the commands in the data from the client.
type commands struct {
	listen Listener
	arrays resp.Replies // finds the end of a command, which has the form of a reply
	inline bool         // the current command is a line, as typed by hand
	head   head
	words  [][]byte
	lost   bool // the client has sent something that is no command

	watching, multi bool
}

// Write passes on the data of the client.
func (c *conn) Write(b []byte) (int, error) {
	var waits []func()
	for rest := b; len(rest) > 0 && !c.commands.lost; {
		var words [][]byte
		words, rest = c.commands.next(rest)
		if len(words) == 0 { // an empty command gets no reply
			continue
		}
		k := c.commands.call(words)
		k.number = c.pairing.Sent(words)
		if k.Ready != nil && k.number != 0 {
			waits = append(waits, k.Ready)
		}
		if k.Answered != nil || k.Rewrite != nil || k.role != ordinary {
			c.expect(k)
		}
	}
	for _, wait := range waits {
		wait()
	}
	return c.Conn.Write(b)
}

// unseen stands for a command that is longer than Limit.
var unseen = [][]byte{nil}

// next reads from b up to the end of a command. It returns no words if the command is incomplete.
func (s *commands) next(b []byte) (words [][]byte, rest []byte) {
	if s.arrays.Between() && len(s.head.kept) == 0 {
		s.inline = b[0] != '*'
	}
	n, end, err := s.measure(b)
	command := s.head.add(b[:n], end, Limit)
	switch {
	case err != nil:
	case !end:
		return nil, nil
	case s.head.cut:
		words = unseen
	default:
		s.words, _, err = resp.Command(command, s.words[:0])
		words = s.words
	}
	s.head, s.lost = head{}, err != nil
	if s.lost { // the server answers with an error, and closes the connection
		return nil, nil
	}
	return words, b[n:]
}

// measure returns the number of bytes in b that belong to the current command, and whether it ends there.
func (s *commands) measure(b []byte) (length int, end bool, err error) {
	if !s.inline {
		return s.arrays.Next(b)
	}
	if i := bytes.IndexByte(b, '\n'); i >= 0 {
		return i + 1, true, nil
	}
	return len(b), false, nil
}

func (s *commands) call(words [][]byte) call {
	k := call{Call: s.listen(words, s.watching && s.multi)}
	switch name := words[0]; {
	case is(name, "WATCH"):
		s.watching = true
	case is(name, "UNWATCH"):
		s.watching = s.watching && s.multi
	case is(name, "MULTI"):
		k.role, s.multi = begins, true
	case is(name, "EXEC"):
		k.role, s.watching, s.multi = executes, false, false
	case is(name, "DISCARD"), is(name, "RESET"):
		k.role, s.watching, s.multi = discards, false, false
	}
	return k
}
