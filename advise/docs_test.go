package advise

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"lockchaos/internal/golden"
)

// The manual's lists are generated: Cases in docs/choose.md, and Questions in docs/internals/versus.md.
func TestDocs(t *testing.T) {
	var questions strings.Builder
	for i, q := range Questions {
		fmt.Fprintf(&questions, "%d. **%s** If %s: %s\n", i+1, q.Asks, q.Ends, q.Then)
	}
	fmt.Fprintf(&questions, "\nOtherwise: %s\n", Otherwise)
	table := "| what you do | what protects it | shown by |\n| --- | --- | --- |\n"
	for _, c := range Cases {
		table += fmt.Sprintf("| %s | %s | `./chaos advise %s` |\n", c.Does, c.Form, c.Name)
	}
	checkSections(t, "../docs/choose.md", map[string]string{"The cases": table})
	checkSections(t, "../docs/internals/versus.md", map[string]string{"The questions of advise": questions.String()})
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
