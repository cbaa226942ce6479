package advise

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/repo"
)

// The table of cases in docs/choose.md is generated.
func TestDocs(t *testing.T) {
	table := "| what you do | what protects it | shown by |\n| --- | --- | --- |\n"
	for _, c := range Cases {
		table += fmt.Sprintf("| %s | %s | `./chaos advise %s` |\n", c.Does, c.Form, c.Name)
	}
	checkSections(t, repo.Path("docs/choose.md"), map[string]string{"The cases": table})
}

// checkSections checks the generated parts of some sections of a page. It ignores all other text.
func checkSections(t *testing.T, path string, sections map[string]string) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	page := string(b)
	for title, text := range sections {
		const from, to = "<!-- made by make names -->\n", "<!-- end -->\n"
		before, rest, ok1 := strings.Cut(page, "\n## "+title+"\n\n"+from)
		_, after, ok2 := strings.Cut(rest, to)
		if !ok1 || !ok2 {
			t.Fatalf("%s has no section %q with the lines %s%s", path, title, from, to)
		}
		page = before + "\n## " + title + "\n\n" + from + text + to + after
	}
	golden.Check(t, path, page)
}
