package release

import (
	"go/ast"
	gobuild "go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// recipes maps each target of the Makefile to its prerequisites and commands.
func recipes(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile("../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, rule := range regexp.MustCompile(`(?m)^([a-z-]+):(.*(?:\n\t.*)*)`).FindAllStringSubmatch(string(text), -1) {
		all[rule[1]] = strings.ReplaceAll(strings.TrimSpace(rule[2]), "$$", "$")
	}
	return all
}

// outsideCI returns the recipes of the targets that "make test-all" names at its end, and of their aliases.
func outsideCI(t *testing.T) map[string]string {
	t.Helper()
	all, listed := recipes(t), map[string]string{}
	for line := range strings.Lines(output(t, "../scripts/not-run.sh")) {
		_, target, _ := strings.Cut(strings.TrimSpace(line), ": make ")
		listed[target] = all[target]
	}
	for alias, target := range all {
		if recipe, ok := listed[target]; ok {
			listed[alias] = recipe
		}
	}
	return listed
}

func TestTargetsAreListed(t *testing.T) {
	listed := outsideCI(t)
	if listed["container-test"] == "" {
		t.Errorf("the containers are not listed: %v", listed)
	}
	all := recipes(t)
	inCI := strings.Fields(output(t, "cat", "../.ci/run") + all["test-all"] + " " + all["test-rest"])
	for target := range all {
		switch {
		case strings.HasPrefix(target, "test") && target != "test-all" && !slices.Contains(inCI, target):
			t.Errorf("CI does not run %s: add it to test-rest", target)
		case strings.HasSuffix(target, "-test") && target != "deps-test" && listed[target] == "":
			t.Errorf("make test-all does not name %s: describe the target in a comment with ##", target)
		}
	}
}

// go test ./... reaches each test of the main module, and "make test-all" repeats those that package testtier has
// left out. So a test can be lost only in another module, behind a build constraint, or by a skip of its own.
func TestEachTestHasATarget(t *testing.T) {
	all, listed := recipes(t), outsideCI(t)
	linux := gobuild.Default
	linux.GOOS, linux.GOARCH = "linux", "amd64"
	namedTarget := regexp.MustCompile(`\bmake ([a-z-]+)`)
	found := 0
	for _, file := range filesEndingIn(t, "_test.go") {
		dir := path.Dir(file)
		if compiled, err := linux.MatchFile(filepath.Join("..", dir), path.Base(file)); !compiled || strings.Contains("/"+dir, "/_") {
			t.Errorf("%s: CI does not compile this file: %v", file, err)
		}
		if module := moduleOf(dir); module != "." && !strings.Contains(all["test-manifests"], "cd "+module+" && ") {
			t.Errorf("%s: no target tests the module %s", file, module)
		}
		for _, s := range skipsIn(t, file) {
			found++
			named := namedTarget.FindStringSubmatch(s.message)
			switch {
			case named == nil || listed[named[1]] == "":
				t.Errorf("%s: use package testtier, or name a target that has a comment with ##: %s", s.place, s.message)
			case !selects(t, listed[named[1]], dir, s.function):
				t.Errorf("%s: make %s does not run %s", s.place, named[1], s.function)
			}
		}
	}
	if found == 0 {
		t.Fatal("no skip was found: the test looks in the wrong place")
	}
}

var selection = regexp.MustCompile(`-(?:run|bench) '?([^' /]+)`)

// selects reports whether a recipe, or the script that it calls, runs a function of the package in dir. For a helper of
// tests, it checks only the package.
func selects(t *testing.T, recipe, dir, function string) bool {
	if script := regexp.MustCompile(`scripts/[a-z]+-test\.sh`).FindString(recipe); script != "" {
		recipe += "\n" + output(t, "cat", "../"+script)
	}
	isHelper := !strings.HasPrefix(function, "Test") && !strings.HasPrefix(function, "Benchmark")
	matches := func(flag []string) bool { return regexp.MustCompile(flag[1]).MatchString(function) }
	for command := range strings.Lines(recipe) {
		hasPackage := slices.Contains(strings.Fields(command), "./"+dir)
		if hasPackage && (isHelper || slices.ContainsFunc(selection.FindAllStringSubmatch(command, -1), matches)) {
			return true
		}
	}
	return false
}

// filesEndingIn returns paths from the root of the project. It leaves out test data.
func filesEndingIn(t *testing.T, suffix string) (files []string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(".."), ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || file == ".git" || file == "results/runs"):
			return fs.SkipDir
		case strings.HasSuffix(file, suffix):
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// moduleOf returns the folder with the go.mod of a package.
func moduleOf(dir string) string {
	if _, err := os.Stat(filepath.Join("..", dir, "go.mod")); err == nil {
		return dir
	}
	return moduleOf(path.Dir(dir))
}

// skip is a call of Skip. message is the source of its first argument.
type skip struct{ place, function, message string }

// skipsIn leaves out fuzz targets, which skip only single inputs.
func skipsIn(t *testing.T, file string) (found []skip) {
	t.Helper()
	set := token.NewFileSet()
	parsed, err := parser.ParseFile(set, filepath.Join("..", file), nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	skipCall := regexp.MustCompile(`\.Skip(f|Now)?$`)
	function := ""
	ast.Inspect(parsed, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			function = node.Name.Name
			return !strings.HasPrefix(function, "Fuzz")
		case *ast.CallExpr:
			if skipCall.MatchString(types.ExprString(node.Fun)) {
				s := skip{place: set.Position(node.Pos()).String(), function: function}
				if len(node.Args) > 0 {
					s.message = types.ExprString(node.Args[0])
				}
				found = append(found, s)
			}
		}
		return true
	})
	return found
}
