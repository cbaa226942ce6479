// Package libraries is the catalogue of published lock libraries. Each folder has one library: its
// description in library.yaml, its host, and its known bugs.
package libraries

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/goccy/go-yaml"

	embedded "lockchaos/libraries"
)

var folders = embedded.Folders

// Library is a published lock library.
type Library struct {
	Name  string // of its folder, and for --lock
	Title string // as its authors write it
	About string
	// Ecosystem is named as in the OSV schema: Maven, npm, PyPI, Go or Packagist.
	Ecosystem string
	// Packages are released together, with one version. The first has the lock.
	Packages []string
	// Version is the newest one that we tested. It is empty if the library cannot be installed by version.
	Version string
	// Oldest is the oldest version that we tested, if that is another one.
	Oldest string

	recipe recipe
}

// recipe says how to build and run the host of a library.
type recipe struct {
	Like    string // a fork has the recipe of this library
	Host    string // the main file
	Client  string // its Redis client, as the cures of a column name it
	Needs   []needs
	Nodes   []string      // the layouts of a form that names none; the first is the default
	Forms   []form        // the first is the default
	Lease   time.Duration // the default of the library; 0 if it has none
	Options map[string]optionType

	folder string
}

// needs lists what a host needs beside the library. The first entry that fits a version applies.
type needs struct {
	Since    string
	Packages []string // NAME@VERSION
	Files    []string
}

type form struct {
	Name, About string
	Nodes       []string
	Leased      bool // the caller names the lease, so the default of the library does not apply
	Session     bool // the lock has no lease, and ends with its session
	Election    bool // it is a leader election, and no lock
	// A form on another server has its own package, main file and needs.
	Package, Host string
	Needs         []needs
}

// All returns the libraries, sorted by name.
func All() []Library { return slices.Clone(catalogue()) }

// Installable returns the libraries that can be installed by version, sorted by name.
func Installable() []Library {
	return slices.DeleteFunc(All(), func(l Library) bool { return l.Version == "" })
}

func find(name string) (Library, bool) {
	i := slices.IndexFunc(catalogue(), func(l Library) bool { return l.Name == name })
	if i < 0 {
		return Library{}, false
	}
	return catalogue()[i], true
}

// Forms returns the values of the option kind, the usual one first.
func (l Library) Forms() (names []string) {
	for _, f := range l.recipe.Forms {
		names = append(names, f.Name)
	}
	return names
}

// PackageOf returns the package that has the lock of a form.
func (l Library) PackageOf(form string) string {
	if !slices.Contains(l.Forms(), form) {
		return l.Packages[0]
	}
	return cmp.Or(l.recipe.form(form).Package, l.Packages[0])
}

// IsElection reports whether a form is a leader election, and no lock.
func (l Library) IsElection(form string) bool {
	return slices.Contains(l.Forms(), form) && l.recipe.form(form).Election
}

// Options returns the names of the options beside kind and nodes.
func (l Library) Options() []string { return slices.Sorted(maps.Keys(l.recipe.Options)) }

var catalogue = sync.OnceValue(func() (all []Library) {
	files, _ := fs.Glob(folders, "*/library.yaml") // the pattern is well formed
	for _, file := range files {
		l, err := load(path.Dir(file))
		if err != nil {
			panic(err) // the files are part of the program
		}
		all = append(all, l)
	}
	return all
})

func load(name string) (Library, error) {
	var file struct {
		Library Library `yaml:",inline"`
		Recipe  recipe  `yaml:",inline"`
	}
	text, err := folders.ReadFile(name + "/library.yaml")
	if err == nil {
		err = yaml.UnmarshalWithOptions(text, &file, yaml.Strict())
	}
	if err != nil {
		return Library{}, fmt.Errorf("%s/library.yaml: %w", name, err)
	}
	l := file.Library
	l.Name, l.recipe = name, file.Recipe
	l.recipe.folder = name
	if l.recipe.Like != "" {
		original, err := load(l.recipe.Like)
		l.recipe = original.recipe
		return l, err
	}
	return l, nil
}
