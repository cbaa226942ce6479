// Find prints the tests that name a tier, themselves or in a function of their package that they use.
// Run it in the root of the module, with the tier as its argument.
//
// Each line has a pattern for go test -run, and the packages for it. Each benchmark also belongs to "bench", and each
// fuzz target to "fuzz".
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: find TIER")
		os.Exit(64)
	}
	lines, err := find(os.DirFS("."), os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(lines, "\n"))
}

func find(root fs.FS, tier string) (lines []string, err error) {
	packages, err := readPackages(root)
	if err != nil {
		return nil, err
	}
	var tests, partly, whole []string
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		marked := packages[dir].reaching(mark(tier))
		if slices.Contains(marked, "_") {
			whole = append(whole, "./"+dir)
		} else if marked = slices.DeleteFunc(marked, isHelper); len(marked) > 0 {
			tests, partly = append(tests, marked...), append(partly, "./"+dir)
		}
	}
	if len(partly) > 0 {
		slices.Sort(tests)
		lines = append(lines, "^("+strings.Join(slices.Compact(tests), "|")+")$ "+strings.Join(partly, " "))
	}
	if len(whole) > 0 {
		lines = append(lines, "^(Test|Fuzz|Example) "+strings.Join(whole, " "))
	}
	if len(lines) == 0 {
		return nil, fmt.Errorf("no test names the tier %q", tier)
	}
	return lines, nil
}

// mark is the same for a tier and for the name of its constant.
func mark(tier string) string {
	return "testtier." + strings.ToLower(strings.ReplaceAll(tier, "-", ""))
}

var testName = regexp.MustCompile(`^(Test|Benchmark|Fuzz)`)

func isHelper(name string) bool { return name == "TestMain" || !testName.MatchString(name) }

// users maps each name and mark in the tests of a package to the functions and variables that use it.
type users map[string][]string

// reaching returns all that use a name, also through others.
func (u users) reaching(name string) []string {
	found := []string{name}
	for i := 0; i < len(found); i++ {
		for _, user := range u[found[i]] {
			if !slices.Contains(found, user) {
				found = append(found, user)
			}
		}
	}
	return found[1:]
}

func readPackages(root fs.FS) (map[string]users, error) {
	packages := map[string]users{}
	err := fs.WalkDir(root, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || file == ".git" || file == "results/runs" || file == "internal/testtier"):
			return fs.SkipDir
		case !strings.HasSuffix(file, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(root, file)
		if err != nil {
			return err
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if packages[path.Dir(file)] == nil {
			packages[path.Dir(file)] = users{}
		}
		packages[path.Dir(file)].addFile(parsed)
		return nil
	})
	return packages, err
}

func (u users) addFile(file *ast.File) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			u.add(node.Name.Name, node.Body)
			if tier, ok := map[string]string{"Benchmark": "bench", "Fuzz": "fuzz"}[testName.FindString(node.Name.Name)]; ok {
				u[mark(tier)] = append(u[mark(tier)], node.Name.Name)
			}
		case *ast.ValueSpec:
			for i, value := range node.Values {
				u.add(node.Names[i].Name, value)
			}
		default:
			return true
		}
		return false
	})
}

func (u users) add(user string, code ast.Node) {
	ast.Inspect(code, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			if from, ok := node.X.(*ast.Ident); ok && from.Name == "testtier" {
				u[mark(node.Sel.Name)] = append(u[mark(node.Sel.Name)], user)
			}
		case *ast.Ident:
			if node.Name != "_" {
				u[node.Name] = append(u[node.Name], user)
			}
		}
		return true
	})
}
