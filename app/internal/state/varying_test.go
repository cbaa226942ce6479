package state

import (
	"strings"
	"testing"
)

// Two serial runs and an overlapped run each leave some values in one column.
func TestCompareVarying(t *testing.T) {
	const day = "2030-01-01 "
	for _, c := range []struct{ name, column, first, second, overlapped, want string }{
		{"later run", "ends", day + "10:00:00", day + "10:00:02", day + "10:05:00", ""},
		{"lost hour", "ends", day + "10:00:00.5+00", day + "10:00:02+00", day + "09:00:09+00", day + "09:00:09+00"},
		{"JSON", "ends", "2030-03-01T10:00:00Z", "2030-03-01T10:00:02Z", "2030-02-01T10:00:04Z", "2030-02-01T10:00:04Z"},
		{"random delay", "retry", day + "10:00:00", day + "10:07:00", day + "12:00:00", ""},
		{"never set", "sent", day + "10:00:00", day + "10:00:02", null, null},
		{"other order", "sent", "NULL," + day + "10:00:00", day + "10:00:02,NULL", "NULL," + day + "10:00:04", ""},
		{"chain", "previous", "head,a", "head,b", "c,head", ""},
		{"forked chain", "previous", "head,a", "head,b", "head,head", "2"},
		{"equal by chance", "name", "a,b", "c,d", "e,e", ""},
		{"durations", "took", "3,4", "3,5", "3,3", ""},
	} {
		state := func(values string) State {
			table := &Table{Unit: "rows"}
			for v := range strings.SplitSeq(values, ",") {
				table.Rows = append(table.Rows, NewRow("", map[string]string{c.column: v}))
			}
			return State{"t": table}
		}
		got, serial := "", state(c.first)
		for _, d := range NewBaseline(State{}, []State{serial, state(c.second)}, func(Place) bool { return false }).Compare(serial, state(c.overlapped)) {
			got += d.Got
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
