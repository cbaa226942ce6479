package app

import (
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/protocol/pgwire"
)

// Only the writes that a transaction commits are accepted.
func TestSavepoints(t *testing.T) {
	for statements, want := range map[string]string{
		"a; SAVEPOINT s; b; ROLLBACK TO SAVEPOINT s; c; COMMIT":                              "a c",
		`SAVEPOINT "S"; a; SAVEPOINT t; b; RELEASE t; rollback to "S"; c; COMMIT`:            "c",
		"SAVEPOINT s; a; SAVEPOINT s; b; ROLLBACK TO s; c; ROLLBACK TO s; COMMIT":            "a",
		"SAVEPOINT s; a; SAVEPOINT s; b; RELEASE SAVEPOINT s; ROLLBACK TO s; c; COMMIT":      "c",
		"SAVEPOINT s; a; RELEASE SAVEPOINT s; COMMIT; b; ROLLBACK; c; PREPARE TRANSACTION ?": "a c",
	} {
		conn := &sqlConn{observer: newObserver(nil, 1, nil)}
		for text := range strings.SplitSeq(statements, "; ") {
			kind, known := map[string]pgwire.Kind{"COMMIT": pgwire.Commit, "ROLLBACK": pgwire.Rollback}[text]
			if len(text) == 1 {
				kind = pgwire.Write
			} else if !known {
				kind = pgwire.Other
			}
			conn.Send(t.Context(), pgwire.Statement{Text: text, Kind: kind})(pgwire.Outcome{Rows: 1, InTransaction: !known})
		}
		var got []string
		for _, w := range conn.Writes {
			if !w.Accepted.IsZero() {
				got = append(got, w.Text)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q are accepted, want %s", statements, got, want)
		}
	}
}

func TestTablesOf(t *testing.T) {
	for statement, want := range map[string]string{
		`SELECT a, b FROM shop."Orders" o, items AS i, users JOIN plans ON x ORDER BY a, b`: "orders items users plans",
		"INSERT INTO t (n) SELECT n FROM u ON CONFLICT (n) DO UPDATE SET n = ?":             "t u",
	} {
		if got := tablesOf(statement); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%s: %q", statement, got)
		}
	}
}
