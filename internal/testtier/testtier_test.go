package testtier

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const asExample = "LOCKCHAOS_TEST_EXAMPLE"

// The test runs itself as both targets do, and gives its notes to their scripts.
func TestBothTargets(t *testing.T) {
	if os.Getenv(asExample) != "" {
		t.Run("plain", func(t *testing.T) { fmt.Println("seeds:", Size(t, 1, 100)) })
		t.Run("slow", func(t *testing.T) { Rest(t, Slow) })
		t.Run("program", func(t *testing.T) { Needs(t, Python) })
		t.Run("machine", func(t *testing.T) { Needs(t, Need{"a moon", "wait", func() bool { return false }}) })
		return
	}
	list := filepath.Join(t.TempDir(), "list")
	expect := func(cmd *exec.Cmd, texts ...string) {
		t.Helper()
		out, _ := cmd.CombinedOutput() // the texts show the result
		for _, text := range texts {
			if !strings.Contains(string(out), text) {
				t.Errorf("%q does not print %q:\n%s", cmd.Args, text, out)
			}
		}
	}
	self := func(variable string) *exec.Cmd {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run", t.Name())
		cmd.Env = []string{asExample + "=1", variable}
		return cmd
	}
	expect(self(listVariable+"="+list), "seeds: 1\n", "SKIP: TestBothTargets/slow", "SKIP: TestBothTargets/program", "\nPASS\n")
	expect(self(allVariable+"=1"), "seeds: 100\n", "PASS: TestBothTargets/slow", "FAIL: TestBothTargets/program", "SKIP: TestBothTargets/machine")
	expect(exec.Command("../../scripts/not-run.sh", list), "not run: tests that are slow (1): make test-all\n", "not run: tests that need python3 (1): ")

	covered := folder + "/below"
	if err := appendLine(list, covered+"\tTestCovered\tare slow: make test-all"); err != nil {
		t.Fatal(err)
	}
	expect(exec.Command("../../scripts/test-noted.sh", list, covered, "echo", "test"), "test -run ^(TestBothTargets)$ "+folder+"\n")
}
