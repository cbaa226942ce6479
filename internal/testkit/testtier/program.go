package testtier

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"lockchaos/internal/testkit/repo"
)

// Program returns the path of the program chaos. scripts/test-tier.sh builds it once for all
// packages. Without that, Program builds it for this test.
func Program(tb testing.TB) string {
	tb.Helper()
	if path := os.Getenv("LOCKCHAOS_TEST_PROGRAM"); path != "" {
		return path
	}
	path := filepath.Join(tb.TempDir(), "chaos")
	if out, err := exec.Command("go", "build", "-C", repo.Root, "-ldflags=-s -w", "-o", path, "./cmd/chaos").CombinedOutput(); err != nil {
		tb.Fatalf("%v: %s", err, out)
	}
	return path
}
