// Package resp has the types of replies in the Redis protocol, and encodes them.
package resp

import (
	"strconv"
	"strings"
)

// Error is an error reply, without the leading "-": "WRONGTYPE Operation …".
type Error string

func (e Error) Error() string { return string(e) }

// RedisError marks the error as a server's reply for go-redis.
func (Error) RedisError() {}

// Status is a simple string reply: OK, PONG, the answer of TYPE.
type Status string

// NilArray is the reply to EXEC if a watched key has changed.
type NilArray struct{}

// Several holds the replies to one command. SUBSCRIBE has a reply for each channel.
type Several []any

// Append appends a reply in RESP 2 to b.
func Append(b []byte, reply any) []byte {
	switch r := reply.(type) {
	case nil:
		b = append(b, "$-1"...)
	case NilArray:
		b = append(b, "*-1"...)
	case Status:
		b = append(append(b, '+'), r...)
	case Error:
		b = append(append(b, '-'), r...)
	case int64:
		return appendNumber(b, ':', r)
	case string:
		b = append(appendNumber(b, '$', int64(len(r))), r...)
	case []any:
		return Append(appendNumber(b, '*', int64(len(r))), Several(r))
	default:
		for _, one := range reply.(Several) {
			b = Append(b, one)
		}
		return b
	}
	return append(b, "\r\n"...)
}

func appendNumber(b []byte, kind byte, n int64) []byte {
	return append(strconv.AppendInt(append(b, kind), n, 10), "\r\n"...)
}

// CString returns the part of s that C prints with "%.*s": the bytes before the first zero byte,
// cut to a maximum length.
func CString(s string, most int) string {
	if i := strings.IndexByte(s, 0); i >= 0 {
		s = s[:i]
	}
	return s[:min(len(s), most)]
}

// OneLine returns an error with the text of s on one line, as the protocol requires.
func OneLine(s string) Error { return Error(NoBreaks(strings.TrimRight(s, "\r\n"))) }

// NoBreaks replaces line breaks by spaces.
func NoBreaks(s string) string {
	if !strings.ContainsAny(s, "\r\n") {
		return s
	}
	return strings.NewReplacer("\r", " ", "\n", " ").Replace(s)
}
