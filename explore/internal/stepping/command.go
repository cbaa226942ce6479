package stepping

import (
	"encoding/hex"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"lockchaos/internal/rediscmd"
	"lockchaos/internal/resp"
)

// command is a request of a host on its way to a node.
type command struct {
	words   []string
	name    string  // in upper case
	script  *script // the script that it loads or runs, if known
	by      *actor
	came    time.Time
	faults  int   // play.faults at that time
	wasHeld bool  // a deviation held its host then
	sent    int64 // the last event before the host sent it
	op      int64 // the operation of its host at that time; 0 in the background
	ours    bool  // it names the lock
	woken   bool  // its host waits, and another host has begun a release since the call
	seen    bool  // it has been counted at a point
}

// shape is the same for all commands that a lock sends from one place in its code.
func (m *command) shape() string {
	if m.script != nil {
		return m.script.shape
	}
	return m.name
}

// label is a shape that fits into a line.
func (m *command) label() string {
	if calls := strings.Fields(m.shape()); len(calls) > 3 {
		return calls[0] + " " + calls[1] + " … " + calls[len(calls)-1]
	}
	return m.shape()
}

func (m *command) writes() bool {
	return m.name == "EXEC" || rediscmd.Named(m.name).Action != rediscmd.Read && !strings.HasSuffix(m.name, "SUBSCRIBE") && m.name != "WATCH"
}

// housekeeping lists the commands with arguments that touch no key and no channel.
var housekeeping = strings.Fields("ACL AUTH CLIENT CLUSTER COMMAND CONFIG ECHO FUNCTION HELLO INFO PING SCRIPT SELECT SENTINEL WAIT")

func (m *command) usesData() bool {
	return len(m.words) > 1 && rediscmd.Named(m.name).Action != rediscmd.Unknown && !slices.Contains(housekeeping, m.name)
}

func (m *command) String() string {
	if m.script != nil && len(m.words) > 2 {
		return m.label() + " " + printable(m.words[3:])
	}
	return strings.TrimSpace(m.name + " " + printable(m.words[1:]))
}

// printable joins words, with those that are not text in hexadecimal.
func printable(words []string) string {
	words = slices.Clone(words)
	for i, w := range words {
		if !utf8.ValidString(w) {
			words[i] = hex.EncodeToString([]byte(w))
		}
	}
	return strings.Join(words, " ")
}

// replyText returns a reply without its framing.
func replyText(reply []byte) string {
	if reply == nil {
		return "(waits)"
	}
	if len(reply) == 0 {
		return "(the node has closed the connection)"
	}
	if n, _ := resp.Reply(reply); n > 0 {
		reply = reply[:n]
	}
	if slices.Contains([]string{"$-1\r\n", "*-1\r\n", "_\r\n"}, string(reply)) {
		return "nil"
	}
	if !strings.ContainsRune("*~>%", rune(reply[0])) {
		return printable([]string{resp.Text(reply)})
	}
	var parts []string
	for _, e := range resp.Elements(reply) {
		parts = append(parts, replyText(e))
	}
	return "[" + strings.Join(parts, " ") + "]"
}
