package compose

import (
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"

	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// The other tests copy a finished program into the image. A user's build compiles it there, so
// .dockerignore must leave every package of the program in the context.
func TestContextHasThePackages(t *testing.T) {
	testtier.In(t, testtier.Main)
	rules, err := os.ReadFile("../.dockerignore")
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", repo.Path("cmd/chaos")).Output()
	if err != nil || !strings.Contains(string(out), "lockchaos/internal/engine/runner\n") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for name := range strings.FieldsSeq(string(out)) {
		dir, ours := strings.CutPrefix(name, "lockchaos/")
		ignoredBy := ""
		for rule := range strings.Lines(string(rules)) { // the last rule that matches decides
			pattern, exception := strings.CutPrefix(strings.TrimSpace(rule), "!")
			for above := dir; ours && above != "."; above = path.Dir(above) {
				if matches, _ := path.Match(pattern, above); matches && exception {
					ignoredBy = ""
				} else if matches {
					ignoredBy = pattern
				}
			}
		}
		if ignoredBy != "" {
			t.Errorf("the rule %s leaves out %s", ignoredBy, name)
		}
	}
}
