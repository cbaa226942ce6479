package accept

import (
	"fmt"
	"regexp"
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
		if got, err := parse("causes", []byte(text)); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for _, line := range []string{"crash orphan", "cause: crash", "late-grant", "crash*", "crashes"} {
		_, err := parse("causes", []byte("orphan\n"+line))
		if !strings.HasPrefix(fmt.Sprint(err), fmt.Sprintf("causes:2: %q is not the name of a bug", line)) {
			t.Errorf("%q: %v", line, err)
		}
	}
	if got, err := parse("causes", []byte("release-hits-next-hold\nclock-skew")); err != nil || len(got) != 2 {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := parse("causes", []byte("release-hits-next-hodl")); !strings.Contains(fmt.Sprint(err), "did you mean release-hits-next-hold?") {
		t.Error(err)
	}
	if _, err := parse("causes", []byte("false-laese-in-hold")); !strings.Contains(fmt.Sprint(err), "did you mean false-lease?") {
		t.Error(err)
	}
}

func FuzzAccepted(f *testing.F) {
	f.Add([]byte(strings.Repeat("x", 20_000) + "-after-error"))
	f.Add([]byte("orphan # known\r\ncrash-after-failed-renewal"))
	f.Fuzz(func(t *testing.T, text []byte) {
		names, err := parse("causes", text)
		again, _ := parse("causes", []byte(strings.Join(names, "\n")))
		if err == nil && !slices.Equal(again, names) {
			t.Errorf("%q reads as %q, and then as %q", text, names, again)
		}
	})
}

func TestFindingsStandForTheirBugsOnly(t *testing.T) {
	for _, same := range sameBugs {
		regexp.MustCompile(same.bug)
		if _, err := parse("findings", []byte(strings.ReplaceAll(same.findings, " ", "\n"))); err != nil {
			t.Error(err)
		}
	}
	for pair, want := range map[[2]string]bool{
		{"foreign-release", "release-checks-too-early"}: true, {"foreign-release-in-release", "release-ignores-owner"}: true,
		{"foreign-extend", "renewal-ignores-owner"}: true, {"orphan", "acquire-runs-twice"}: true,
		{"foreign-release-in-acquire", "release-ignores-owner"}: false, {"foreign-release", "extend-ignores-owner"}: false,
		{"double-grant-stale-message", "release-ignores-owner"}: false, {"orphan-in-release", "acquire-leaves-lock"}: false,
	} {
		if Covers(pair[0], pair[1]) != want {
			t.Errorf("%q: expected %v", pair, want)
		}
	}
}
