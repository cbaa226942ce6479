package repo_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/testkit/repo"
)

func TestTheProgramDoesWithoutHeavyPackages(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", repo.Path("cmd/chaos")).Output()
	used := strings.Fields(string(out))
	if err != nil || !slices.Contains(used, "lockchaos/internal/engine/runner") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for name, why := range map[string]string{
		"github.com/alecthomas/chroma/v2/lexers": "it doubles the time in which a worker starts",
		"gonum.org/v1/gonum/mat":                 "gonum's linear algebra slows down each build",
	} {
		if slices.Contains(used, name) {
			t.Errorf("chaos imports %s: %s", name, why)
		}
	}
}
