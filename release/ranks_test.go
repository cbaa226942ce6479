// Package release tests the repository as a whole: its packages for Debian and Go, its CI examples, its Makefile,
// and the ranks of its folders.
//
// Rank: outside the program (see docs/internals/architecture.md).
package release

import (
	"go/parser"
	"go/token"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

type rank string

const (
	rankExperiment rank = "the experiment"
	rankEngine     rank = "the engine"
	rankTool       rank = "a tool"
	rankShared     rank = "shared parts"
	rankProgram    rank = "the program"
	rankOutside    rank = "outside the program"
)

// ranks has each top-level folder.
var ranks = map[rank][]string{
	rankExperiment: {"hammer", "versus", "workloads", "locks", "faults", "checker"},
	rankEngine:     {"scenario", "runner", "cluster", "host", "history", "results", "report"},
	rankTool:       {"explore", "locktest", "app", "inventory", "odds", "advise", "serve"},
	rankShared:     {"internal", "libraries", "scenarios", "suites", "examples"},
	rankProgram:    {"cmd"},
	rankOutside:    {"compose", "kubernetes", "release", "scripts", "docs"},
}

// knowAll may import each command. So nobody else may import them.
var knowAll = []string{"cmd", "serve", "results/kinds"}

// exceptions has the imports that break a rule, by the importing package and the imported one.
var exceptions = map[[2]string]string{
	{"locktest", "explore"}:               "locktest.Explore is the search of explore in go test",
	{"scenario", "odds/law"}:              "a scenario draws its times from the same distributions as odds",
	{"versus/internal/search", "explore"}: "explore finds the fewest faults that break a lock",
}

func topOf(dir string) string { return strings.Split(dir, "/")[0] }

func rankOf(dir string) rank {
	for r, folders := range ranks {
		if slices.Contains(folders, topOf(dir)) {
			return r
		}
	}
	return ""
}

func knowsAll(dir string) bool {
	return slices.ContainsFunc(knowAll, func(k string) bool { return strings.HasPrefix(dir+"/", k+"/") })
}

// brokenRule returns the rule that forbids an import, or "".
func brokenRule(from, to string) string {
	switch {
	case knowsAll(from):
		return ""
	case knowsAll(to):
		return "this package knows all commands"
	case topOf(from) == topOf(to):
		return ""
	case rankOf(to) == rankTool:
		return "it is a tool"
	case topOf(to) == "hammer" || topOf(to) == "versus":
		return "it is a command"
	case rankOf(to) == rankOutside:
		return "it is outside the program"
	}
	return ""
}

// sources returns the Go files of the main module, for all operating systems.
func sources(t *testing.T) []string {
	return slices.DeleteFunc(filesEndingIn(t, ".go"), func(file string) bool { return moduleOf(path.Dir(file)) != "." })
}

func TestEachFolderHasARank(t *testing.T) {
	// Only git can tell our folders without Go files from those that a user has saved here. An archive has no git.
	tracked, _ := exec.CommandContext(t.Context(), "git", "-C", "..", "ls-files", "-z", ":!.*").Output()
	unranked := map[string]bool{}
	for _, file := range append(sources(t), strings.Split(string(tracked), "\x00")...) {
		if strings.Contains(file, "/") && rankOf(file) == "" {
			unranked[topOf(file)] = true
		}
	}
	for folder := range unranked {
		t.Errorf("the folder %s has no rank: add it to ranks, and to docs/internals/architecture.md", folder)
	}
}

func TestImportsKeepTheRanks(t *testing.T) {
	unused := maps.Clone(exceptions)
	for _, file := range sources(t) {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), "../"+file, nil, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		for _, spec := range f.Imports {
			to, ours := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), "lockchaos/")
			edge := [2]string{path.Dir(file), to}
			if rule := brokenRule(edge[0], to); ours && rule != "" {
				delete(unused, edge)
				if exceptions[edge] == "" {
					t.Errorf("%s must not import %s: %s. Move the shared code into internal/", file, to, rule)
				}
			}
		}
	}
	for edge := range unused {
		t.Errorf("%s needs no exception for %s: remove it", edge[0], edge[1])
	}
}

func TestRanksAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../docs/internals/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	comments := map[string]string{}
	for _, file := range sources(t) {
		f, err := parser.ParseFile(token.NewFileSet(), "../"+file, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		comments[topOf(file)] += f.Doc.Text()
	}
	for r, folders := range ranks {
		if row := "| " + string(r) + " | `" + strings.Join(folders, "`, `") + "` |"; !strings.Contains(string(page), row) {
			t.Errorf("docs/internals/architecture.md lacks the row %s", row)
		}
	}
	for folder, comment := range comments {
		if line := "Rank: " + string(rankOf(folder)); !strings.Contains(comment, line) {
			t.Errorf("the doc comment of %s lacks %q", folder, line)
		}
	}
}
