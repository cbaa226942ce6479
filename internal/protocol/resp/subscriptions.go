package resp

import (
	"bytes"
	"strconv"
	"strings"
)

// Subscriptions follows the subscriptions of one connection. The zero value has none.
type Subscriptions struct {
	channels, patterns, shards int
	// Untyped means that messages arrive as arrays, because RESP2 has no type for them.
	Untyped bool
}

// Subscribes reports whether the server answers a command with confirmations. name is in upper case.
func Subscribes(name string) bool {
	switch name {
	case "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE":
		return true
	}
	return false
}

// Read reports whether a reply is a message or a confirmation. If it is the last confirmation for the
// oldest unanswered command, answered is set, too.
//
// command is the name of that command. *left is the number of its arguments, and Read counts it down.
func (s *Subscriptions) Read(reply []byte, command string, left *int) (message, answered bool) {
	typed := reply[0] == '>'
	if !typed && (reply[0] != '*' || !s.Untyped && !Subscribes(command)) {
		return false, false
	}
	kind := strings.ToUpper(firstWord(reply))
	if !Subscribes(kind) {
		return typed || strings.HasSuffix(kind, "MESSAGE"), false
	}
	open := s.count(kind, lastNumber(reply))
	s.Untyped = !typed && s.any()
	if kind != command { // the server ends a subscription when its slot moves
		return true, false
	}
	if *left == 0 { // without arguments, the command ends all subscriptions of its kind
		return true, open == 0
	}
	*left--
	return true, *left == 0
}

// Greeted handles the reply to HELLO, which may change the protocol.
func (s *Subscriptions) Greeted(reply []byte) {
	if reply[0] != '-' {
		s.Untyped = reply[0] == '*' && s.any()
	}
}

func (s *Subscriptions) any() bool { return s.channels+s.patterns+s.shards > 0 }

// count stores the total of a confirmation, and returns the number of open subscriptions of its kind.
// The server counts channels and patterns together.
func (s *Subscriptions) count(kind string, total int) int {
	switch strings.Replace(kind, "UN", "", 1) {
	case "SSUBSCRIBE":
		s.shards = total
		return s.shards
	case "PSUBSCRIBE":
		s.patterns = total - s.channels
		return s.patterns
	}
	s.channels = total - s.patterns
	return s.channels
}

// firstWord returns the first element of a list, if that is a short string. The list may be cut off.
func firstWord(list []byte) string {
	const longest = 32
	rest := list[bytes.IndexByte(list, '\n')+1:]
	if len(rest) == 0 || rest[0] != '$' {
		return ""
	}
	n, _ := Reply(rest[:min(len(rest), longest)]) // a string has no other error than a wrong length
	if n == 0 {
		return ""
	}
	return Text(rest[:n])
}

func lastNumber(list []byte) int {
	n, _ := strconv.Atoi(string(bytes.TrimSpace(list[bytes.LastIndexByte(list, ':')+1:])))
	return n
}
