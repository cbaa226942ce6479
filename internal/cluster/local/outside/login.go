package outside

import (
	"bufio"
	"crypto/subtle"
	"errors"
	"net"
	"slices"
	"strings"

	"lockchaos/internal/protocol/resp"
)

const (
	noAuth    resp.Error = "NOAUTH Authentication required."
	wrongPass resp.Error = "WRONGPASS invalid username-password pair or user is disabled."
)

// admit answers a client as a server with a password does, until the client has logged in. far wraps server.
func (f *Forwarder) admit(c *client, server, far net.Conn) error {
	for {
		command, err := readCommand(c.in)
		if err != nil {
			return err
		}
		reply := []byte("+OK\r\n")
		hello, err := f.checkPassword(command)
		if err == nil && f.Server.LogIn != nil {
			c.await(func() { err = f.Server.LogIn(server) })
		}
		if err == nil && hello != nil {
			c.await(func() { reply, err = resp.Exchange(far, hello...) })
		}
		refusal, isRefused := errors.AsType[resp.Error](err)
		if isRefused { // the client may try again, as with AUTH after a HELLO that the server lacks
			reply = []byte("-" + refusal + "\r\n")
		} else if err != nil {
			return err
		}
		if _, err := c.Write(reply); err != nil || !isRefused {
			return err
		}
	}
}

// checkPassword accepts only a login with the password of the run. For a HELLO, it returns the command without that
// password, which the server does not know.
func (f *Forwarder) checkPassword(command [][]byte) (hello []string, err error) {
	var words []string
	for _, w := range command {
		words = append(words, string(w))
	}
	right := func(password []byte) bool { return subtle.ConstantTimeCompare(password, []byte(f.login)) == 1 }
	switch strings.ToUpper(words[0]) {
	case "AUTH":
		if !right(command[len(command)-1]) {
			return nil, wrongPass
		}
		return nil, nil
	case "HELLO": // HELLO 3 [SETNAME name] AUTH user password [SETNAME name]
		for at := 2; at+2 < len(words); at += 2 {
			switch {
			case !strings.EqualFold(words[at], "AUTH"):
			case right(command[at+2]):
				return slices.Delete(words, at, at+3), nil
			default:
				return nil, wrongPass
			}
		}
	}
	return nil, noAuth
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
