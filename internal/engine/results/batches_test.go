package results

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A call that is still running has no result yet, so Latest returns an earlier call.
func TestLatest(t *testing.T) {
	root := t.TempDir()
	add := func(name, file string) {
		t.Helper()
		dir := filepath.Join(root, name)
		if err := os.Mkdir(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		if file != "" {
			if err := os.WriteFile(filepath.Join(dir, file), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	expect := func(want, problem string) {
		t.Helper()
		got, err := Latest(root)
		if problem == "" && (err != nil || filepath.Base(got) != want) || problem != "" && (err == nil || !strings.Contains(err.Error(), problem)) {
			t.Errorf("%q, %v; expected %q %q", got, err, want, problem)
		}
	}
	expect("", "has no results")
	add("20260101-100000-1", "")
	expect("", "20260101-100000-1 has no result yet: chaos run is still going, or was killed")
	add("20260101-100001-1", SummaryFile)
	add("20260101-100002-1", "")
	expect("20260101-100001-1", "")
	add("20260101-100003-1", SweepFile)
	add("20260101-100004-1", "")
	expect("20260101-100003-1", "")
}
