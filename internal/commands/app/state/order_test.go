package state

import (
	"strings"
	"testing"
)

// Two serial runs and an overlapped run each fill an empty list.
func TestOrderOfNewEntries(t *testing.T) {
	for _, c := range []struct{ name, first, second, overlapped, ignored, want string }{
		{"same order", "1 2", "1 2", "1 2", "", ""},
		{"swapped", "1 2", "1 2", "2 1", "", "events order: [2, 1]?"},
		{"swapped, but ignored", "1 2", "1 2", "2 1", "events order", ""},
		{"serial runs disagree", "1 2", "2 1", "2 1", "", ""},
		{"a field varies", `{"n":1,"by":"a"} {"n":2,"by":"b"}`, `{"n":1,"by":"c"} {"n":2,"by":"d"}`, `{"n":2,"by":"e"} {"n":1,"by":"f"}`, "", "events order: [n=2, n=1]?"},
		{"another difference says more", "1 2", "1 2", "1", "", "events entries: 1"},
	} {
		end := func(entries string) End {
			list := &Table{Unit: "entries", Ordered: true}
			for entry := range strings.FieldsSeq(entries) {
				list.Rows = append(list.Rows, NewRow("", map[string]string{"": entry}))
			}
			return End{State: State{"events": list}}
		}
		b, got := NewBaseline(State{}, []End{end(c.first), end(c.second)}, func(p Place) bool { return p.String() == c.ignored }), ""
		for _, d := range b.Compare(end(c.overlapped)) {
			got += d.String() + ": " + d.Got + map[bool]string{true: "?"}[d.Doubtful]
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
