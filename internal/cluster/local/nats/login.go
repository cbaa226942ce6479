package nats

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"

	"lockchaos/internal/cluster/local/wire"
)

// loggedIn is a connection to a server that adds the password to the CONNECT of its client.
type loggedIn struct {
	net.Conn
	password wire.Login // empty after the first line
	line     []byte
}

func (c *loggedIn) Write(b []byte) (int, error) {
	if c.password == "" {
		return c.Conn.Write(b)
	}
	c.line = append(c.line, b...)
	first, rest, complete := bytes.Cut(c.line, []byte("\n"))
	if !complete {
		return len(b), nil
	}
	options := map[string]any{}
	if verb, text, _ := bytes.Cut(first, []byte(" ")); !bytes.EqualFold(verb, []byte("CONNECT")) || json.Unmarshal(text, &options) != nil || options == nil {
		options, rest = map[string]any{"verbose": false}, c.line // a server without a password needs no CONNECT
	}
	options["auth_token"], c.password = c.password, ""
	text, err := json.Marshal(options)
	if err == nil {
		_, err = fmt.Fprintf(c.Conn, "CONNECT %s\r\n%s", text, rest)
	}
	return len(b), err
}
