package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"lockchaos/internal/text/nearest"
	"lockchaos/internal/text/yamlfile"
)

// CataloguePrefix is the start of the file name of a scenario of the catalogue.
const CataloguePrefix = "catalogue:"

// Catalogue is a set of scenarios by name.
type Catalogue struct {
	files fs.FS
	read  *catalogueCache // nil if each call must return a new scenario
}

// catalogueCache lets the entries of a suite share what they have read. Each pattern can match all scenarios.
type catalogueCache struct {
	names     []string
	scenarios map[string]*Scenario
}

func (c Catalogue) cached() (Catalogue, error) {
	names, err := c.Names()
	c.read = &catalogueCache{names, map[string]*Scenario{}}
	return c, err
}

// NewCatalogue reads scenarios from files; single/x.yaml is the scenario single/x.
func NewCatalogue(files fs.FS) Catalogue { return Catalogue{files: files} }

// Names lists all scenarios in order.
func (c Catalogue) Names() ([]string, error) {
	if c.read != nil {
		return c.read.names, nil
	}
	var names []string
	err := fs.WalkDir(c.files, ".", func(p string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && path.Ext(p) == ".yaml" {
			names = append(names, strings.TrimSuffix(p, ".yaml"))
		}
		return err
	})
	twins, unread := c.twins()
	names = slices.AppendSeq(names, maps.Keys(twins))
	slices.Sort(names)
	return names, errors.Join(err, unread)
}

// Get reads one scenario of the catalogue.
func (c Catalogue) Get(name string) (*Scenario, error) {
	if c.read != nil && c.read.scenarios[name] != nil {
		return c.read.scenarios[name], nil
	}
	file := name + ".yaml"
	b, err := c.source(name)
	if err != nil {
		return nil, err
	}
	s, err := Parse(b, CataloguePrefix+file)
	if err == nil && s.Name != name {
		return nil, &yamlfile.Error{File: CataloguePrefix + file, Message: fmt.Sprintf("name: %q, expected %q, the name of the file", s.Name, name)}
	}
	if c.read != nil {
		c.read.scenarios[name] = s
	}
	return s, err
}

// ErrUnknown is wrapped by the error for a name that is not in the catalogue.
var ErrUnknown = errors.New("unknown scenario")

// Find resolves an argument: a file (with the ending .yaml or .yml), a name, or a pattern for names
// such as "single/*".
func (c Catalogue) Find(arg string) ([]*Scenario, error) {
	if isYAML(arg) {
		s, err := Load(arg)
		if errors.Is(err, os.ErrNotExist) {
			if source := scenarioOfBug(arg); source != nil {
				s, err = Parse(source, arg)
				return []*Scenario{s}, err
			}
			return nil, fmt.Errorf("%w: no file %s", ErrUnknown, arg)
		}
		return []*Scenario{s}, err
	}
	names, err := c.Names()
	if err != nil {
		return nil, err
	}
	var found []*Scenario
	for _, name := range names {
		ok, err := path.Match(arg, name)
		if err != nil {
			return nil, fmt.Errorf("%w: pattern %q: %w", ErrUnknown, arg, err)
		}
		if !ok {
			continue
		}
		s, err := c.Get(name)
		if err != nil {
			return nil, err
		}
		found = append(found, s)
	}
	if info, err := os.Stat(arg); len(found) == 0 && err == nil && !info.IsDir() {
		return nil, fmt.Errorf("%w: %s is not a .yaml file", ErrUnknown, arg)
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%w %q: did you mean %s? chaos list scenarios shows all. The name of a file ends in .yaml", ErrUnknown, arg, suggest(arg, names))
	}
	return found, nil
}

// suggest returns what a user probably meant: all scenarios of a system, all scenarios whose names
// have the same last part, or the most similar name.
func suggest(arg string, names []string) string {
	var systems, same []string
	for _, name := range names {
		system, last := path.Split(name)
		if system = path.Clean(system); !slices.Contains(systems, system) {
			systems = append(systems, system)
		}
		if last == arg {
			same = append(same, name)
		}
	}
	if len(same) > 0 {
		return strings.Join(same, " or ")
	}
	system, rest, _ := strings.Cut(arg, "/")
	if best, edits := nearest.Name(system, systems); edits <= 2 && (rest == "" || rest == "*") {
		return "'" + best + "/*'"
	}
	best, _ := nearest.Name(arg, names)
	return best
}

// isYAML reports whether an argument names a file, by its extension in any case.
func isYAML(arg string) bool {
	ext := strings.ToLower(path.Ext(arg))
	return ext == ".yaml" || ext == ".yml"
}
