package resp

import (
	"io"
	"strings"
)

// Error is an error reply of a server, without its minus sign.
type Error string

func (e Error) Error() string { return string(e) }

// RedisError makes it an error of the server for go-redis, too.
func (Error) RedisError() {}

// Exchange sends one command over an idle connection, and returns its reply. If that is an error, err is an Error.
func Exchange(server io.ReadWriter, command ...string) (reply []byte, err error) {
	if _, err := server.Write(Encode(command...)); err != nil {
		return nil, err
	}
	for part := make([]byte, 1024); ; {
		n, err := server.Read(part)
		reply = append(reply, part[:n]...)
		length, invalid := Reply(reply)
		switch {
		case invalid != nil:
			return nil, invalid
		case length > 0 && reply[0] == '-':
			return reply, Error(Text(reply))
		case length > 0:
			return reply, nil
		case err != nil:
			return nil, err
		}
	}
}

// Info returns the fields of a reply to INFO.
func Info(text string) map[string]string {
	info := map[string]string{}
	for line := range strings.Lines(text) {
		if k, v, ok := strings.Cut(strings.TrimSpace(line), ":"); ok {
			info[k] = v
		}
	}
	return info
}
