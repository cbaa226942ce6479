package repo_test

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/testkit/repo"
)

// matchesIn calls found with the groups of each match of a pattern, in the files that match a glob. It fails without a match.
func matchesIn(t *testing.T, glob, pattern string, found func(file string, groups []string)) {
	t.Helper()
	files, _ := filepath.Glob(repo.Path(glob))
	matches := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(string(text), -1) {
			found(file, match[1:])
			matches++
		}
	}
	if matches == 0 {
		t.Errorf("%s has nothing like %s", glob, pattern)
	}
}

// CI runs no container and no workflow, so it would not notice a path that a move has left behind. TestConfig checks the
// files of a release, and the tests of examples/kubernetes build each manifest.
func TestConfiguredPathsExist(t *testing.T) {
	const goPackage = `[ :](\./(?:cmd|internal|faults|checker|workloads)\b[\w/]*)`
	for _, c := range []struct{ glob, folder, pattern string }{
		{"compose/Dockerfile", ".", `^COPY ([^-].*) \S+$`},
		{"compose/Dockerfile", ".", goPackage},
		{"compose/compose.yaml", "compose", `(?:context: |- )(\.[\w./-]*)`},
		{"compose/compose.yaml", ".", `dockerfile: ([\w./-]+)`},
		{"compose/run.sh", "compose", `\$here/(\.\.[\w/]*)`},
		{".dockerignore", ".", `^!(examples/.*)`},
		{".goreleaser.yaml", ".", `main: (\S+)`},
		{".github/workflows/*.yml", ".", `(?:run:|-C) ([\w.]+/[\w./-]+)`},
		{".github/dependabot.yml", ".", `directories: \[(.*)\]`},
		{"Makefile", ".", goPackage},
		{"scripts/*t*.sh", ".", goPackage},
	} {
		matchesIn(t, c.glob, c.pattern, func(file string, groups []string) {
			for name := range strings.FieldsSeq(strings.ReplaceAll(groups[0], ",", " ")) {
				if _, err := os.Stat(repo.Path(path.Join(c.folder, name))); err != nil {
					t.Errorf("%s: %v", file, err)
				}
			}
		})
	}
}

// The linker ignores a flag -X for a variable that does not exist.
func TestTheLinkerSetsVariablesThatExist(t *testing.T) {
	for _, glob := range []string{"Makefile", ".goreleaser.yaml", "compose/Dockerfile", "compose/base-image.sh"} {
		matchesIn(t, glob, `-X (\S+)\.(\w+)=`, func(file string, flag []string) {
			var declared []string
			matchesIn(t, strings.TrimPrefix(flag[0], "lockchaos/")+"/*.go", `^var (\w+) `, func(_ string, name []string) {
				declared = append(declared, name[0])
			})
			if !slices.Contains(declared, flag[1]) {
				t.Errorf("%s sets %s.%s, which does not exist", file, flag[0], flag[1])
			}
		})
	}
}
