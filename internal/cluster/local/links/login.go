package links

import (
	"bytes"
	"slices"
	"sync/atomic"

	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/peer"
)

// LogIn makes a link to Redis log in for each connection that does not do so itself, as with hosts of
// protocol 1. The link does this only for the user who runs this program.
func (l *Link) LogIn(password string) { l.password.Store(&password) }

// login is the state of the link's login on one connection.
type login struct {
	decided bool        // used only by the reader of requests
	sent    atomic.Bool // the reply to AUTH is still to come
}

// logIn sees all bytes of a direction, and returns the number of bytes that remain in b. It sends AUTH
// before the first request, and removes the reply to it. It does not wait, because the node may be paused.
func (c *conn) logIn(d direction, b []byte) int {
	switch {
	case len(b) == 0:
	case d == requests && !c.login.decided:
		c.login.decided = true
		if password := c.link.password.Load(); password != nil && !logsIn(b) && peer.Check(c.client) == nil {
			c.login.sent.Store(true)
			_, _ = c.server.Write(resp.Encode("AUTH", *password)) // the next read reports a broken connection
		}
	case d == replies && c.login.sent.Load():
		_, rest, ended := bytes.Cut(b, []byte("\n"))
		c.login.sent.Store(!ended)
		return copy(b, rest)
	}
	return len(b)
}

// logsIn reports whether the first command in b is AUTH, or HELLO with AUTH.
func logsIn(b []byte) bool {
	words, n, _ := resp.Command(b, nil)
	auth := slices.IndexFunc(words, func(w []byte) bool { return bytes.EqualFold(w, []byte("AUTH")) })
	return n > 0 && (auth == 0 || auth > 0 && bytes.EqualFold(words[0], []byte("HELLO")))
}
