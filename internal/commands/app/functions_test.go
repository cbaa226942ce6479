package app

import (
	"fmt"
	"testing"
)

func TestWriters(t *testing.T) {
	w := writers{}
	w.add([]function{
		{"pay", "CREATE FUNCTION pay() AS $$ SELECT bank.book(cents) FROM orders $$"},
		{"book", "CREATE FUNCTION bank.book(int) AS $$ INSERT INTO entries VALUES ($1) $$"},
		{"total", "CREATE FUNCTION total() AS $$ SELECT sum(cents), max(updated_at) FROM entries $$"},
	})
	for sql, want := range map[string]string{
		`SELECT "bank"."book"(CAST(? AS int)) AS "v" LIMIT ?`: "[entries] true",
		"SELECT id, PAY () FROM users":                        "[entries orders] true",
		"SELECT total(), pay, repay() FROM book":              "[] false",
	} {
		if got := fmt.Sprint(w.calledBy(sql)); got != want {
			t.Errorf("%s: %s, want %s", sql, got, want)
		}
	}
}
