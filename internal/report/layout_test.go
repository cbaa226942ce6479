package report

import "testing"

func TestColumns(t *testing.T) {
	rows := [][]string{{"a", "found", "one two three"}, {"long", "no", "four"}, {"", "to do:", "five"}}
	for width, want := range map[int]string{
		0:  "  a     found   one two three\n  long  no      four\n        to do:  five\n",
		24: "  a     found   one two\n                three\n  long  no      four\n        to do:  five\n",
	} {
		if got := Columns(rows, width); got != want {
			t.Errorf("width %d:\n%s\nexpected\n%s", width, got, want)
		}
	}
}
