package repo_test

import (
	"go/ast"
	gobuild "go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

// listedTiers maps each tier of scripts/test-tier.sh to who runs it.
func listedTiers(t *testing.T) map[string]string {
	all := map[string]string{}
	for line := range strings.Lines(output(t, repo.Path("scripts/test-tier.sh"))) {
		all[strings.Fields(line)[0]] = strings.Fields(line)[1]
	}
	return all
}

func TestEachTierHasATarget(t *testing.T) {
	listed := listedTiers(t)
	declared := regexp.MustCompile(`Tier = "(.+)"`).FindAllStringSubmatch(output(t, "cat", repo.Path("internal/testkit/testtier/testtier.go")), -1)
	if len(declared) == 0 {
		t.Error("no tier was found: the test looks in the wrong place")
	}
	for _, match := range declared {
		if tier := testtier.Tier(match[1]); tier != testtier.Main && tier != testtier.Any && listed[match[1]] == "" {
			t.Errorf("scripts/test-tier.sh does not list the tier %s", tier)
		}
	}
	inCI := strings.Fields(output(t, "make", "-C", repo.Root, "--dry-run", "test-ci"))
	for tier, who := range listed {
		if who == "ci" && !slices.Contains(inCI, tier) {
			t.Errorf("make test-ci does not run the tier %s", tier)
		}
	}
}

// This Go finds one test for each tier, and lets that of "soak" fail.
func TestAFailedTierFailsTheTargetButNotTheNextTier(t *testing.T) {
	fake := machine(t, map[string]string{"make": "", "go": `case $1 in
		run) echo "^(TestA)$ ./$3" ;;
		test) echo "$LOCKCHAOS_TEST_TIER: $*"; [ "$LOCKCHAOS_TEST_TIER" != soak ] ;;
		esac`})
	cmd := exec.Command(repo.Path("scripts/test-tier.sh"), "soak", "bugs")
	cmd.Env = []string{"PATH=" + fake + ":" + os.Getenv("PATH"), "BUG=redisson"}
	out, err := cmd.CombinedOutput()
	if want := regexp.MustCompile(`(?s)\nbugs: test .* -run \^\(TestA\)\$/redisson .* \./bugs\n.*\nFAILED: soak\n$`); err == nil || !want.Match(out) {
		t.Errorf("%v:\n%s", err, out)
	}
}

// Scripts of users may call each target that a release has documented.
func TestReleasedTargetsRemain(t *testing.T) {
	listed := listedTiers(t)
	const targets = `adversary-test app-test arm64-test bugs bugs-short build chaos clock-test container-test deps generated-test
		hammer-test libraries-test lint names quick record-test release release-test servers-test spring-test versus-test test`
	commands := output(t, "make", append([]string{"-C", repo.Root, "--dry-run"}, strings.Fields(targets)...)...)
	for _, tier := range regexp.MustCompile(`test-tier.sh (.*)`).FindAllStringSubmatch(commands, -1) {
		if listed[tier[1]] == "" {
			t.Errorf("a target runs the unknown tier %s", tier[1])
		}
	}
}

// Package testtier reaches each test of the main module. So a test can be lost only in another module, behind a build
// constraint, or by a skip of its own.
func TestEachTestHasATarget(t *testing.T) {
	listed, script := listedTiers(t), output(t, "cat", repo.Path("scripts/test-tier.sh"))
	linux := gobuild.Default
	linux.GOOS, linux.GOARCH = "linux", "amd64"
	namedTier := regexp.MustCompile(`\bmake ([a-z-]+)-test`)
	found := 0
	for _, file := range filesEndingIn(t, "_test.go") {
		dir := path.Dir(file)
		if compiled, err := linux.MatchFile(filepath.Join(repo.Root, dir), path.Base(file)); !compiled || strings.Contains("/"+dir, "/_") {
			t.Errorf("%s: CI does not compile this file: %v", file, err)
		}
		if module := moduleOf(dir); module != "." && !strings.Contains(script, " test -C "+module+" ") {
			t.Errorf("%s: no tier tests the module %s", file, module)
		}
		for _, s := range skipsIn(t, file) {
			found++
			if named := namedTier.FindStringSubmatch(s.message); named == nil || listed[named[1]] == "" {
				t.Errorf("%s: use package testtier, or name the target that runs the rest: %s", s.place, s.message)
			}
		}
	}
	if found == 0 {
		t.Fatal("no skip was found: the test looks in the wrong place")
	}
}

// filesEndingIn returns paths from the root of the project. It leaves out test data.
func filesEndingIn(t *testing.T, suffix string) (files []string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(repo.Root), ".", func(file string, entry fs.DirEntry, err error) error {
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
	if _, err := os.Stat(filepath.Join(repo.Root, dir, "go.mod")); err == nil {
		return dir
	}
	return moduleOf(path.Dir(dir))
}

// skip is a call of Skip. message is the source of its first argument.
type skip struct{ place, message string }

// skipsIn leaves out fuzz targets, which skip only single inputs.
func skipsIn(t *testing.T, file string) (found []skip) {
	t.Helper()
	set := token.NewFileSet()
	parsed, err := parser.ParseFile(set, filepath.Join(repo.Root, file), nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	skipCall := regexp.MustCompile(`\.Skip(f|Now)?$`)
	ast.Inspect(parsed, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			return !strings.HasPrefix(node.Name.Name, "Fuzz")
		case *ast.CallExpr:
			if skipCall.MatchString(types.ExprString(node.Fun)) {
				s := skip{place: set.Position(node.Pos()).String()}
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
