package wire

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"syscall"

	"lockchaos/internal/protocol/pglogin"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/sys/rawio"
)

// Login is the password of a run. Other users of the machine can reach the run's servers, so every
// server requires it.
type Login string

// PlainPassword matches passwords that need no quotes in a configuration file or in SQL.
var PlainPassword = regexp.MustCompile(`^[A-Za-z0-9]{16,64}$`)

// SetPassword returns the SQL command that sets a password. The command contains only a hash,
// because servers log commands that fail. One round of hashing is enough for a long random
// password, and makes logins fast.
func SetPassword(p Login) string { return setPassword(p, 1) }

// SetStandardPassword is SetPassword with the usual 4096 rounds. Some drivers, such as pgjdbc 42.5,
// refuse fewer.
func SetStandardPassword(p Login) string { return setPassword(p, 4096) }

func setPassword(p Login, rounds int) string {
	salt := make([]byte, 16)
	_, _ = rand.Read(salt) // rand.Read never fails
	mac := func(key []byte, text string) []byte {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(text))
		return h.Sum(nil)
	}
	salted, _ := pbkdf2.Key(sha256.New, string(p), salt, rounds, sha256.Size) // pbkdf2.Key fails only for longer keys
	stored := sha256.Sum256(mac(salted, "Client Key"))
	text := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("ALTER ROLE %s PASSWORD 'SCRAM-SHA-256$%d:%s$%s:%s'",
		pglogin.User, rounds, text(salt), text(stored[:]), text(mac(salted, "Server Key")))
}

// Dial opens a connection to a Redis server. from is as in DialFrom.
func (p Login) Dial(ctx context.Context, from, addr string) (net.Conn, error) {
	c, err := DialFrom(ctx, from, addr)
	if err != nil {
		return nil, err
	}
	return &LoggedIn{c, p.over(rawio.Of(c))}, nil
}

func (p Login) over(stream io.ReadWriter) loginStream {
	return loginStream{stream: stream, unsent: string(resp.Encode("AUTH", string(p)))}
}

// LoggedIn sends AUTH together with the first command, and removes the reply to AUTH. So a login
// costs no round trip. If a link holds all requests, it also gets the first command of a new
// connection. With a separate login, the client would still wait for the reply to AUTH.
type LoggedIn struct {
	*net.TCPConn
	login loginStream
}

func (c *LoggedIn) Write(b []byte) (int, error) { return c.login.write(b) }
func (c *LoggedIn) Read(b []byte) (int, error)  { return c.login.read(b) }

// inProcess is like LoggedIn, for a connection that links.Link.Dial has made.
type inProcess struct {
	net.Conn
	login loginStream
}

func (c *inProcess) Write(b []byte) (int, error) { return c.login.write(b) }
func (c *inProcess) Read(b []byte) (int, error)  { return c.login.read(b) }
func (c *inProcess) SyscallConn() (syscall.RawConn, error) {
	return c.Conn.(syscall.Conn).SyscallConn()
}

type loginStream struct {
	stream io.ReadWriter
	unsent string // used only by write
	reply  []byte // used only by read
}

func (c *loginStream) write(b []byte) (int, error) {
	if c.unsent == "" {
		return c.stream.Write(b)
	}
	before := len(c.unsent)
	n, err := c.stream.Write(append([]byte(c.unsent), b...))
	c.unsent = ""
	return max(0, n-before), err
}

func (c *loginStream) read(b []byte) (int, error) {
	for !bytes.HasSuffix(c.reply, []byte("\n")) {
		one := make([]byte, 1)
		n, err := c.stream.Read(one)
		if err != nil {
			return 0, err
		}
		c.reply = append(c.reply, one[:n]...)
	}
	if text := strings.TrimSpace(string(c.reply)); text != "+OK" {
		return 0, fmt.Errorf("cannot log in: %w", errors.New(strings.TrimPrefix(text, "-"))) // the text contains no password
	}
	return c.stream.Read(b)
}
