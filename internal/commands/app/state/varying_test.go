package state

import (
	"strings"
	"testing"
	"time"
)

// Two serial runs and an overlapped run each leave some values in one column. The runs take two seconds
// each, from 10:00:00 on. A difference that is doubtful ends with "?".
func TestCompareVarying(t *testing.T) {
	const day, id = "2030-01-01 ", "-0000-4000-8000-000000000000"
	for _, c := range []struct {
		name, first, second, overlapped, want string
		opaque                                bool
	}{
		{"later run", day + "10:00:00", day + "10:00:02", day + "10:00:05", "", false},
		{"lost hour", day + "11:00:00.5+00", day + "11:00:02+00", day + "10:00:05+00", day + "10:00:05+00", false},
		{"lost minute", day + "10:02:00", day + "10:02:02", day + "10:01:05", day + "10:01:05?", false},
		{"JSON", "2030-03-01T10:00:00Z", "2030-03-01T10:00:02Z", "2030-02-01T10:00:04Z", "2030-02-01T10:00:04Z", false},
		{"random delay", day + "10:00:00", day + "10:07:00", day + "12:00:00", "", false},
		{"never set", day + "10:00:00", day + "10:00:02", null, null, false},
		{"other order", "NULL," + day + "10:00:00", day + "10:00:02,NULL", "NULL," + day + "10:00:04", "", false},
		{"Unix time", "1893492000100", "1893492002300", "1893492005000", "", false},
		{"amount near the Unix time", "1893492100", "1893497777", "1893495000", "", true},
		{"UUID", "11111111" + id, "22222222" + id, "33333333" + id, "", false},
		{"UUID, not set", "11111111" + id, "22222222" + id, null, null, false},
		{"sequence", "invoice 1", "invoice 1010", "invoice 2", "", false},
		{"amount", "1", "1011", "2", "", true},
		{"chain", "head,a", "head,b", "c,head", "", true},
		{"forked chain", "head,a", "head,b", "head,head", "2", true},
		{"equal by chance", "a,b", "c,d", "e,e", "", true},
		{"durations", "3,4", "3,5", "3,3", "", true},
	} {
		end := func(values string, run int) End {
			table, began := &Table{Unit: "rows"}, time.Date(2030, 1, 1, 10, 0, 2*run, 0, time.UTC)
			for v := range strings.SplitSeq(values, ",") {
				table.Rows = append(table.Rows, NewRow("", map[string]string{"c": v}))
			}
			return End{State: State{"t": table}, Began: began, Ended: began.Add(2 * time.Second), Skipped: run == 1}
		}
		b, overlapped := NewBaseline(State{}, []End{end(c.first, 0), end(c.second, 1)}, func(Place) bool { return false }), end(c.overlapped, 2)
		got := ""
		for _, d := range b.Compare(overlapped) {
			got += d.Got + map[bool]string{true: "?"}[d.Doubtful]
		}
		if opaque := len(b.Opaque(nil, overlapped.State)) > 0; got != c.want || opaque != c.opaque {
			t.Errorf("%s: %q, opaque %t; want %q, %t", c.name, got, opaque, c.want, c.opaque)
		}
	}
}
