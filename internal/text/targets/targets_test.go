package targets

import (
	"strings"
	"testing"
)

func TestWords(t *testing.T) {
	for all, want := range map[string]string{
		"w1 n1 n2 n3 n4 n5": "w1, n1, n2, n3, n4, n5",
		"w1>n1 w1>n2":       "w1>n1, w1>n2",
		"w1>n2 w1>n3 w2>n1 n1>n2 n1>n3 n2>n1 n3>n1": "7 links between {n1, w1} and {n2, n3, w2}",
		"w1>n2 w1>n3 w2>n1 w3>n1 w4>n1":             "5 links between {n1, w1} and {n2, n3, w2, w3, w4}",
		"n1>n2 n2>n3 n3>n1 w1>n1 w1>n2":             "5 links",
	} {
		if got := Words(strings.Fields(all)); got != want {
			t.Errorf("%s: %q, expected %q", all, got, want)
		}
	}
}
