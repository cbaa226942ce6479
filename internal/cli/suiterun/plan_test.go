package suiterun

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"lockchaos/internal/engine/scenario"
)

func TestAdapterBesideTheSuiteKeepsItsSettings(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my locks")
	if err := os.CopyFS(dir, fstest.MapFS{"lock.sh": {}}); err != nil {
		t.Fatal(err)
	}
	suite, err := scenario.ParseSuite([]byte("suite: a\nhammers: [{locks: [single]}]"), filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, rest := range []string{"", ":nodes=sentinel", ":hardened", " fast:nodes=3:persistence=always", ":nodes=managed"} {
		want := "sh '" + filepath.Join(dir, "lock.sh") + "'" + rest
		if got := filesBeside(suite, []string{"sh lock.sh" + rest})[0]; got != want {
			t.Errorf("got %s, expected %s", got, want)
		}
	}
}
