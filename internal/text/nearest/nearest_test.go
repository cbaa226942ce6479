package nearest

import (
	"strings"
	"testing"
)

func TestLongTextGetsNoHint(t *testing.T) {
	long := strings.Repeat("x", longestName)
	if hint := Hint(long+"a", []string{long + "b"}); hint != "" {
		t.Errorf("got %.40q", hint)
	}
}

func TestName(t *testing.T) {
	names := []string{"quick", "single/baseline", "single/payment", "redlock/payment"}
	for typed, want := range map[string]struct {
		name  string
		edits int
	}{
		"quik": {"quick", 1}, "single/baselin": {"single/baseline", 1}, "paymnet": {"single/payment", 2},
		"redlock/paymen": {"redlock/payment", 1}, "quick": {"quick", 0}, "": {"quick", 5},
	} {
		if name, edits := Name(typed, names); name != want.name || edits != want.edits {
			t.Errorf("%q: %q with %d edits, expected %q with %d", typed, name, edits, want.name, want.edits)
		}
	}
	if name, _ := Name("x", nil); name != "" {
		t.Errorf("%q of no names", name)
	}
}

func TestInstead(t *testing.T) {
	allowed := []string{"fence", "cas", "none"}
	for typed, want := range map[string]string{
		"fnece": ", did you mean fence?", "cs": ", expected one of fence, cas, none",
		"etcd": ", expected one of fence, cas, none", "": ", expected one of fence, cas, none",
	} {
		if got := Instead(typed, allowed); got != want {
			t.Errorf("%q: %q, expected %q", typed, got, want)
		}
	}
}
