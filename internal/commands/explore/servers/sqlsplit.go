package servers

import (
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/protocol/pgwire"
)

const syncMessage, flushMessage = "S\x00\x00\x00\x04", "H\x00\x00\x00\x04"

// The two halves of a simple query have one more word. It is the kind of the message that their client must not get:
// the first half has no ReadyForQuery, and the second no CommandComplete.
const firstHalf, secondHalf = "Z", "C"

var (
	lastCommit = regexp.MustCompile(`(?i);\s*(COMMIT|END)[\s;]*$`)
	// A procedure may commit, which it cannot do inside a transaction of ours.
	mayCommit = regexp.MustCompile(`(?i)^(CALL|DO)\b`)
)

func (c *sqlConn) Split(command []string) (statement, commit []string) {
	const commitText = "COMMIT at the end of the statement"
	kind, text, messages := command[stepping.SQLKind], command[stepping.SQLText], command[stepping.SQLMessages]
	inTransaction := c.session != nil && !c.session.idle()
	if kind != string(pgwire.Write) || inTransaction || begins(command) {
		return nil, nil
	}
	if extended, syncs := strings.CutSuffix(messages, syncMessage); syncs {
		return []string{kind, text, extended + flushMessage}, []string{string(pgwire.Commit), commitText, syncMessage}
	}
	if messages[0] != 'Q' || mayCommit.MatchString(text) {
		return nil, nil
	}
	const head = 5
	sql := lastCommit.ReplaceAllString(strings.TrimSuffix(messages[head:], "\x00"), "")
	return []string{kind, text, queryMessage(sql), firstHalf}, []string{string(pgwire.Commit), commitText, queryMessage("COMMIT"), secondHalf}
}

func queryMessage(sql string) string {
	message, _ := (&pgproto3.Query{String: sql}).Encode(nil) // it is ours, or was a message before
	return string(message)
}

func isHalf(command []string) bool { return len(command) > stepping.SQLWords }

// expectHalf prepares a session for one half of a simple query.
func (x *session) expectHalf(half string) (err error) {
	if half == firstHalf {
		_, err = x.query("BEGIN")
	}
	x.hides = half[0]
	return err
}
