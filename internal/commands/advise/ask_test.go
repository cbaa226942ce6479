package advise

import (
	"bufio"
	"errors"
	"strings"
	"testing"
)

// A user chooses a case, or answers questions until one answer decides.
func TestLead(t *testing.T) {
	for typed, want := range map[string]struct{ cases, says string }{
		"payment":          {"payment", "  payment    charge a card once for each order"},
		"lock\nn":          {"nightly", `"lock" is not an answer, expected one of payment, streams`},
		"other\nno":        {"cache", ""},
		"o\nperhaps\n\nN":  {"cache", `"perhaps" is not an answer, expected one of yes, no`},
		"other\nyes\nyes":  {"payment streams gift-card counter", ""},
		"o\ny\nno\nyes":    {"document", "Can the resource check a fencing token"},
		"o\ny\nno\nno\nno": {"", ""},
		"o\ny\nno\n":       {"an answer is missing", ""},
	} {
		var out strings.Builder
		_, cases, err := Person{bufio.NewScanner(strings.NewReader(typed)), &out}.Lead(nil)
		var got []string
		for _, c := range cases {
			got = append(got, c.Name)
		}
		if errors.Is(err, ErrNobody) {
			got = []string{"an answer is missing"}
		}
		if strings.Join(got, " ") != want.cases || !strings.Contains(out.String(), want.says) {
			t.Errorf("%q leads to %q, %v, expected %q:\n%s", typed, got, err, want.cases, out.String())
		}
	}
}
