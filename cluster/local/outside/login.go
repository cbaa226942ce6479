package outside

import (
	"bufio"
	"context"
	"crypto/subtle"
	"net"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/resp"
)

const (
	noAuth    = "-NOAUTH Authentication required.\r\n"
	wrongPass = "-WRONGPASS invalid username-password pair or user is disabled.\r\n"
)

// admit answers a client as a server with a password does, until the client has logged in.
func (f *Forwarder) admit(near, far net.Conn) error {
	stop := context.AfterFunc(f.ctx, func() { _, _ = near.SetDeadline(time.Now()), far.SetDeadline(time.Now()) })
	defer stop()
	in := bufio.NewReader(near)
	for {
		command, err := readCommand(in)
		if err != nil {
			return err
		}
		reply, err := f.logIn(command, far)
		if err != nil {
			return err
		}
		if _, err := near.Write(reply); err != nil {
			return err
		}
		if reply[0] != '-' {
			rest, _ := in.Peek(in.Buffered()) // data that the client sent after the login
			_, err = far.Write(rest)
			return err
		}
	}
}

// logIn returns the reply to a client that has not logged in. The server gets a HELLO without the
// password of the run, which it does not know. If it is too old for HELLO, the client can go on
// with AUTH.
func (f *Forwarder) logIn(command [][]byte, far net.Conn) (reply []byte, err error) {
	var words []string
	for _, w := range command {
		words = append(words, string(w))
	}
	right := func(password []byte) bool { return subtle.ConstantTimeCompare(password, []byte(f.login)) == 1 }
	switch strings.ToUpper(words[0]) {
	case "AUTH":
		if !right(command[len(command)-1]) {
			return []byte(wrongPass), nil
		}
		return []byte("+OK\r\n"), nil
	case "HELLO": // HELLO 3 [SETNAME name] AUTH user password [SETNAME name]
		for at := 2; at+2 < len(words); at += 2 {
			switch {
			case !strings.EqualFold(words[at], "AUTH"):
			case right(command[at+2]):
				return exchange(far, slices.Delete(words, at, at+3))
			default:
				return []byte(wrongPass), nil
			}
		}
	}
	return []byte(noAuth), nil
}

// exchange sends one command over an idle connection, and returns its reply.
func exchange(server net.Conn, command []string) (reply []byte, err error) {
	if _, err := server.Write(resp.Encode(command...)); err != nil {
		return nil, err
	}
	for part := make([]byte, 1024); ; {
		n, err := server.Read(part)
		if err != nil {
			return nil, err
		}
		reply = append(reply, part[:n]...)
		if length, err := resp.Reply(reply); length > 0 || err != nil {
			return reply, err
		}
	}
}

// readCommand reads a command of a client that has not logged in yet. The command must fit into
// the buffer of in, and is valid until the next read.
func readCommand(in *bufio.Reader) ([][]byte, error) {
	for size := 1; ; size++ {
		size = max(size, in.Buffered())
		b, err := in.Peek(size)
		if err != nil {
			return nil, err
		}
		command, length, err := resp.Command(b, nil)
		if err != nil || b[0] != '*' || length > 0 && len(command) == 0 {
			return nil, resp.ErrProtocol
		}
		if length > 0 {
			_, err = in.Discard(length)
			return command, err
		}
	}
}
