package cause

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestAccepted(t *testing.T) {
	want := []string{"false-lease-in-late-acquire", "crash"}
	for name, text := range map[string]string{
		"plain":    "false-lease-in-late-acquire\ncrash\n",
		"comments": "# ours\n\n  false-lease-in-late-acquire  # we check the clock\ncrash\ncrash",
		"Windows":  "\ufeffFalse-Lease-in-late-acquire\r\ncrash\u00a0\r\n\x1a",
	} {
		if got, err := parseAccepted("causes", []byte(text)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for _, line := range []string{"crash orphan", "cause: crash", "late-grant", "crash*", "crashes"} {
		_, err := parseAccepted("causes", []byte("orphan\n"+line))
		if !strings.HasPrefix(fmt.Sprint(err), fmt.Sprintf("causes:2: %q is not the name of a bug", line)) {
			t.Errorf("%q: %v", line, err)
		}
	}
	if got, err := parseAccepted("causes", []byte("release-hits-next-hold\nclock-skew")); err != nil || len(got) != 2 {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := parseAccepted("causes", []byte("release-hits-next-hodl")); !strings.Contains(fmt.Sprint(err), "did you mean release-hits-next-hold?") {
		t.Error(err)
	}
	if _, err := parseAccepted("causes", []byte("false-laese-in-hold")); !strings.Contains(fmt.Sprint(err), "did you mean false-lease?") {
		t.Error(err)
	}
}

func FuzzAccepted(f *testing.F) {
	f.Add([]byte(strings.Repeat("x", 20_000) + "-after-error"))
	f.Add([]byte("orphan # known\r\ncrash-after-failed-renewal"))
	f.Fuzz(func(t *testing.T, text []byte) {
		names, err := parseAccepted("causes", text)
		again, _ := parseAccepted("causes", []byte(strings.Join(names, "\n")))
		if err == nil && !slices.Equal(again, names) {
			t.Errorf("%q reads as %q, and then as %q", text, names, again)
		}
	})
}
