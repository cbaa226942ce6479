// Package sources makes a replay run the sender's code, although the receiver's packages and settings may lead to the
// receiver's working tree. It redirects what it can, and names the rest as doubts.
package sources

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
)

// Tree is a folder with the sender's files. All names start at its top.
type Tree struct {
	// Dir is that folder, without links. It equals Clone if the receiver's working tree is at the sender's commit.
	Dir string
	// Clone is the top of the receiver's working tree, without links, or "".
	Clone string
	// Files are the sender's. Changed are those that differ in the working tree, and those that only it tracks.
	Files, Changed []string
	// Scratch is a temporary folder outside Dir.
	Scratch string
	// Command is that of the adapter. It starts in Folder.
	Command []string
	Folder  string
	// IsGo is set if the replay builds the adapter.
	IsGo bool

	Doubts

	js      *jsProject
	imports map[string]bool // see pythonImports
}

// Doubts are the reasons why a replay may not run the code of the saved run. Each has only the first reason.
type Doubts struct {
	// Code is set if other code may run in place of the sender's files.
	Code string
	// Dependencies is set if something outside those files may differ from what the sender had.
	Dependencies string
}

func (d *Doubts) doubtCode(format string, args ...any) {
	d.Code = cmp.Or(d.Code, fmt.Sprintf(format, args...))
}

func (d *Doubts) doubtDependencies(format string, args ...any) {
	d.Dependencies = cmp.Or(d.Dependencies, fmt.Sprintf(format, args...))
}

func (t *Tree) isInPlace() bool { return t.Dir == t.Clone }

func (t *Tree) path(name string) string { return filepath.Join(t.Dir, name) }

// has reports whether the tree has a file, or a folder that is not empty. An export leaves the folder of a submodule empty.
func (t *Tree) has(name string) bool {
	entries, err := os.ReadDir(t.path(name))
	if err != nil {
		return input.Exists(t.path(name))
	}
	return len(entries) > 0
}

// text returns the text of a file, or "" if it is missing or too large for code.
func text(file string) string {
	data, _ := input.Source.ReadRegular(file)
	return string(data)
}

// named returns the files with a base name.
func (t *Tree) named(base string) []string {
	return slices.DeleteFunc(slices.Clone(t.Files), func(name string) bool { return path.Base(name) != base })
}

// eachSource calls f with the text of each file that has one of the endings.
func (t *Tree) eachSource(endings []string, f func(name, code string)) {
	for _, name := range t.Files {
		if !slices.Contains(endings, path.Ext(name)) {
			continue
		}
		code := text(t.path(name))
		if t.Clone != "" && len(t.Changed) > 0 && slices.ContainsFunc([]string{`"`, `'`, "`"}, func(quote string) bool {
			return strings.Contains(code, quote+t.Clone+"/") || strings.Contains(code, quote+t.Clone+quote)
		}) {
			t.doubtCode("%s names your working tree by its absolute path", name)
		}
		f(name, code)
	}
}

// inside returns the name of a file in a folder. ok is false if the file is elsewhere.
func inside(dir, file string) (name string, ok bool) {
	name, err := filepath.Rel(dir, file)
	return name, dir != "" && err == nil && filepath.IsLocal(name)
}

// isAtOrBelow takes two names of the tree.
func isAtOrBelow(dir, name string) bool {
	return dir == "." || name == dir || strings.HasPrefix(name, dir+"/")
}

// resolved follows the links in a path, if it exists.
func resolved(file string) string {
	target, err := filepath.EvalSymlinks(file)
	if err != nil {
		return filepath.Clean(file)
	}
	return target
}
