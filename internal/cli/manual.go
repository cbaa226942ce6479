package cli

import (
	"os"
	"path/filepath"
)

// manualPage says where a page of the manual is. A checkout and an archive have the pages beside the
// program, and a package has them in share/doc. go install copies only the program.
func manualPage(name string) string {
	page := "docs/" + name + ".md"
	if self, err := os.Executable(); err == nil {
		for _, dir := range []string{".", "../share/doc/lockchaos"} {
			path := filepath.Join(filepath.Dir(self), dir, page)
			if _, err := os.Stat(path); err == nil {
				return path
			}
		}
	}
	return "the page " + name + ".md in a clone of lockchaos"
}

// seeManual returns the last paragraph of a help, which names its page of the manual.
func seeManual(name string) string { return "\n\nManual: " + manualPage(name) }
