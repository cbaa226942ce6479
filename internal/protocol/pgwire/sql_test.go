package pgwire

import (
	"slices"
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	type one struct {
		kind   Kind
		text   string
		values []string
	}
	for _, c := range []struct {
		sql  string
		want []one
	}{
		{"", nil},
		{" ; -- nothing\n ;/* ; */", nil},
		{"SELECT  1", []one{{Read, "SELECT ?", []string{"1"}}}},
		{"select * from t\n\twhere id = -5 and x=1.5e-3 limit .5;", []one{{Read, "select * from t where id = ? and x=? limit ?", []string{"-5", "1.5e-3", ".5"}}}},
		{`SELECT (-1-2), a[1]-3, "b"-4, (c)-5`, []one{{Read, `SELECT (?-?), a[?]-?, "b"-?, (c)-?`, []string{"-1", "2", "1", "3", "4", "5"}}}},
		{"/* trace=1 */ UPDATE t1 SET a = 'it''s; --' /* a /* b */ c */ WHERE id = 0x1F-2--3", []one{{Write, "UPDATE t1 SET a = ? WHERE id = ?-?", []string{"it's; --", "0x1F", "2"}}}},
		{`SELECT E'it\'s\n\\', 'a\', "b;'c", U&'d', x'1f'`, []one{{Read, `SELECT ?, ?, "b;'c", ?, ?`, []string{"it's\n\\", `a\`, "d", "1f"}}}},
		{"SELECT $$a;'b$$, $x$a$$b$x$, a$b", []one{{Read, "SELECT ?, ?, a$b", []string{"a;'b", "a$$b"}}}},
		{"BEGIN; INSERT INTO t VALUES (1, 'a;b'); commit", []one{
			{Begin, "BEGIN", nil}, {Write, "INSERT INTO t VALUES (?, ?)", []string{"1", "a;b"}}, {Commit, "commit", nil},
		}},
		{"CREATE RULE r AS ON INSERT TO t DO (DELETE FROM a; DELETE FROM b); ROLLBACK", []one{
			{Other, "CREATE RULE r AS ON INSERT TO t DO (DELETE FROM a; DELETE FROM b)", nil}, {Rollback, "ROLLBACK", nil},
		}},
		{"CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN a END; SELECT b; END; TABLE t", []one{
			{Other, "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN a END; SELECT b; END", nil}, {Read, "TABLE t", nil},
		}},
		{"SELECT 'no end", []one{{Read, "SELECT ?", []string{"no end"}}}},
		{"COPY", []one{{Read, "COPY", nil}}},
	} {
		var got []one
		for _, s := range split(c.sql) {
			got = append(got, one{s.kind, s.text, s.values})
		}
		if !slices.EqualFunc(got, c.want, func(a, b one) bool {
			return a.kind == b.kind && a.text == b.text && slices.Equal(a.values, b.values)
		}) {
			t.Errorf("%s\n got %q\nwant %q", c.sql, got, c.want)
		}
	}
}

func TestKinds(t *testing.T) {
	for sql, want := range map[string]Kind{
		"WITH a AS (SELECT 1) UPDATE t SET x = 1":        Write,
		"WITH a AS (DELETE FROM t RETURNING x) TABLE a":  Write,
		"WITH a AS (SELECT 1) SELECT * FROM a":           Read,
		"(SELECT 1) UNION (SELECT 2)":                    Read,
		"SELECT * FROM t FOR UPDATE SKIP LOCKED":         Lock,
		"SELECT * FROM t FOR NO KEY UPDATE":              Lock,
		"SELECT substring('abc' FOR 2)":                  Read,
		"SELECT pg_try_advisory_xact_lock(1)":            Lock,
		"select pg_advisory_unlock(1)":                   Lock,
		"LOCK TABLE t":                                   Lock,
		"SELECT 'for update', \"delete\" FROM t":         Read,
		"INSERT INTO t SELECT 1 ON CONFLICT DO NOTHING":  Write,
		"COPY t (a, b) FROM STDIN":                       Write,
		"COPY t TO STDOUT":                               Read,
		`COPY "t" ("a") FROM STDIN`:                      Write,
		"COPY (SELECT a FROM t) TO STDOUT":               Read,
		"CALL f()":                                       Write,
		"START TRANSACTION ISOLATION LEVEL SERIALIZABLE": Begin,
		"END":                     Commit,
		"ABORT":                   Rollback,
		"ROLLBACK TO SAVEPOINT a": Other,
		"COMMIT PREPARED 'a'":     Other,
		"SAVEPOINT a":             Other,
		"SET lock_timeout = 1":    Other,
		"MERGE INTO t USING u ON true WHEN MATCHED THEN DELETE": Write,
	} {
		if s := split(sql); len(s) != 1 || s[0].kind != want {
			t.Errorf("%s: got %v, want %s", sql, s, want)
		}
	}
}

func TestBind(t *testing.T) {
	s := split("UPDATE t SET a = $2, b = 'x' WHERE id = $1 AND c = $2 AND d = $3")[0].bind([]string{"one", "two"})
	if want := []string{"two", "x", "one", "two", ""}; !slices.Equal(s.Values, want) {
		t.Errorf("got %q, want %q", s.Values, want)
	}
}

// A text stays the same when it is split again, and each of its literals and parameters has a value.
func FuzzSplit(f *testing.F) {
	for _, sql := range []string{
		"SELECT 'a''b', E'\\'', $1, $$x$$; /* a /* b */ */ UPDATE t SET a=1.5e-3 -- x", `U&"a" U&'b' 0x1F`,
		"CREATE FUNCTION f() BEGIN ATOMIC SELECT 1; END; COPY t FROM STDIN", "$a$b$a", "'", "(;", "é'", "(-1-2", "''UPDATE",
	} {
		f.Add(sql)
	}
	f.Fuzz(func(t *testing.T, sql string) {
		for _, s := range split(sql) {
			again := split(s.text)
			if len(again) != 1 || again[0].text != s.text || again[0].kind != s.kind {
				t.Fatalf("%q became %q and then %+v", sql, s.text, again)
			}
			if len(again[0].values) != len(s.parameters) {
				t.Fatalf("%q still has literals: %q", s.text, again[0].values)
			}
			if marks := strings.Count(s.text, "?") + len(s.parameters); marks < len(s.values) {
				t.Fatalf("%q has %d marks for the values %q", s.text, marks, s.values)
			}
		}
	})
}
