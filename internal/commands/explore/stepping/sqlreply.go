package stepping

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"lockchaos/internal/protocol/pgwire"
)

// EachMessage calls f for each whole message of PostgreSQL in b, and returns the rest.
func EachMessage(b []byte, f func(kind byte, body []byte)) (rest []byte) {
	for {
		size, _ := pgwire.MessageSize(b) // the server sends no wrong length
		if size == 0 {
			return b
		}
		f(b[0], b[5:size])
		b = b[size:]
	}
}

func (sql) failed(reply []byte) (failed bool) {
	EachMessage(reply, func(kind byte, _ []byte) { failed = failed || kind == 'E' })
	return failed
}

func (d sql) hidesEffect(_ Subject, m *command) bool { return m.name == "WRITE" && !d.countsChanges(m) }

func (d sql) countsChanges(m *command) bool {
	return slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "MERGE"}, d.title(m))
}

func (d sql) mayHaveChanged(m *command, reply []byte) bool {
	changedNoRow := d.countsChanges(m) && d.replyText(reply) == rowWords("UPDATE 0")
	unlockedNothing := d.replyText(reply) == "false" && sqlUnlock.MatchString(m.words[SQLText])
	return !unlockedNothing && (m.name == "LOCK" || m.name == "WRITE" && !changedNoRow)
}

// The text of a reply is an error, a truth value, NULL, or the number of rows.
func (sql) replyText(reply []byte) string {
	var failure, value, done string
	EachMessage(reply, func(kind byte, body []byte) {
		switch kind {
		case 'E':
			var e pgproto3.ErrorResponse
			_ = e.Decode(body) // the server has written it
			failure = fmt.Sprintf("ERROR %s %s", e.Code, e.Message)
		case 'D':
			var row pgproto3.DataRow
			if row.Decode(body) == nil && len(row.Values) > 0 {
				value = map[string]string{"t": "true", "\x01": "true", "f": "false", "\x00": "false"}[string(row.Values[0])]
			}
			if len(row.Values) == 1 && row.Values[0] == nil {
				value = "NULL"
			}
		case 'C':
			done = rowWords(strings.TrimRight(string(body), "\x00"))
		}
	})
	return cmp.Or(failure, value, done, "ok")
}

func rowWords(tag string) string {
	switch rows := pgconn.NewCommandTag(tag).RowsAffected(); {
	case !strings.ContainsAny(tag, "0123456789"):
		return tag
	case rows == 1:
		return "1 row"
	default:
		return fmt.Sprintf("%d rows", rows)
	}
}
