package stepping

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"lockchaos/internal/protocol/pgwire"
	"lockchaos/internal/text/plural"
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
	r := readSQLReply(reply)
	changedNoRow := d.countsChanges(m) && r.failure == "" && r.value == "" && hasCount(r.tag) && pgconn.NewCommandTag(r.tag).RowsAffected() == 0
	unlockedNothing := r.failure == "" && r.value == "false" && sqlUnlock.MatchString(m.words[SQLText])
	return !unlockedNothing && (m.name == "LOCK" || m.name == "WRITE" && !changedNoRow)
}

// The text of a reply is an error, a truth value, NULL, or the number of rows.
func (sql) replyText(reply []byte) string {
	r := readSQLReply(reply)
	return cmp.Or(r.failure, r.value, rowWords(r.tag), "ok")
}

// sqlReply has the error, the value as in SQL, and the command tag of a reply. Each may be "".
type sqlReply struct{ failure, value, tag string }

func readSQLReply(reply []byte) (r sqlReply) {
	EachMessage(reply, func(kind byte, body []byte) {
		switch kind {
		case 'E':
			var e pgproto3.ErrorResponse
			_ = e.Decode(body) // the server has written it
			r.failure = fmt.Sprintf("ERROR %s %s", e.Code, e.Message)
		case 'D':
			var row pgproto3.DataRow
			if row.Decode(body) == nil && len(row.Values) > 0 {
				r.value = map[string]string{"t": "true", "\x01": "true", "f": "false", "\x00": "false"}[string(row.Values[0])]
			}
			if len(row.Values) == 1 && row.Values[0] == nil {
				r.value = "NULL"
			}
		case 'C':
			r.tag = strings.TrimRight(string(body), "\x00")
		}
	})
	return r
}

func hasCount(tag string) bool { return strings.ContainsAny(tag, "0123456789") }

func rowWords(tag string) string {
	if !hasCount(tag) {
		return tag
	}
	return plural.Count(pgconn.NewCommandTag(tag).RowsAffected(), "row")
}
