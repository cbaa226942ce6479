package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/text/yamlfile"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// Suite is a list of scenarios that run together, with a canary. A file with the top-level key
// "suite" is a suite.
type Suite struct {
	Name string `yaml:"suite"`
	// About is one line for chaos list.
	About     string  `yaml:"about"`
	Scenarios []Entry `yaml:"scenarios"`
	// Parts are the calls of other commands. The file has them under the keys of PartLists.
	Parts []Part `yaml:"-"`
	// Locks replace the locks of the scenarios, one after the other, see ParseLock.
	Locks []string `yaml:"locks,omitempty"`
	// Known lists known bugs of these locks, with the expected results without a guard. A key is a
	// run, such as redislock/late-answer. The name of a lock alone stands for a bug that can appear in
	// all runs of this lock, even with a guard and without faults.
	Known map[string]Expect `yaml:"known,omitempty"`
	// Control is NoControl if the suite leaves out the controls of its scenarios, because one of them
	// has no faults and shows the same.
	Control string `yaml:"control,omitempty"`
	// Canary is a run that must be violated. If it is not, the results of the suite prove nothing.
	// The default is DefaultCanary.
	Canary Canary `yaml:"canary,omitempty"`

	file     string
	source   []byte
	embedded bool
	mistakes *mistakes // of its file
}

// Entry names one scenario or several. In a file, it can be just the name.
type Entry struct {
	// Scenario is a name or a pattern of the catalogue, or the path of a file (.yaml), relative to
	// the file of the suite.
	Scenario string `yaml:"scenario"`
	// Guards limits the runs to these guards. Trials is the number of trials (1).
	Guards []string `yaml:"guards,omitempty"`
	Trials int      `yaml:"trials,omitempty"`
	// Except lists locks of the suite with which the situation of the scenario cannot occur.
	Except []string `yaml:"except,omitempty"`
}

// UnmarshalYAML reads a name, or the keys of an Entry.
func (e *Entry) UnmarshalYAML(n ast.Node) error {
	type keys Entry
	*e = Entry{Trials: 1}
	return nameOr(n, &e.Scenario, (*keys)(e))
}

// Canary is one run of a scenario. In a file, it can be just the name of the scenario.
type Canary struct {
	Scenario string `yaml:"scenario"`
	Guard    string `yaml:"guard,omitempty"` // the default is none
}

// DefaultCanary is the canary of a suite that names none.
var DefaultCanary = Canary{"single/pause-after-acquire", workload.None}

// UnmarshalYAML reads a name, or the keys of a Canary.
func (c *Canary) UnmarshalYAML(n ast.Node) error {
	type keys Canary
	*c = Canary{Guard: workload.None}
	return nameOr(n, &c.Scenario, (*keys)(c))
}

func nameOr(n ast.Node, name *string, keys any) error {
	if s, ok := n.(*ast.StringNode); ok {
		*name = s.Value
		return nil
	}
	return yaml.NodeToValue(n, keys, yaml.Strict())
}

// isSuite reports whether a file is a suite, and not a scenario. A suite that lacks its name counts too, so that its
// error says so.
func isSuite(source []byte, file string) bool {
	has := func(key string) bool { return yamlfile.HasKey(source, file, key) }
	return has("suite") || !has("lock") && slices.ContainsFunc([]string{"scenarios", "searches", "comparisons", "hammers", "apps"}, has)
}

// ParseSuite reads and validates a suite. Errors use file as the name of the file. With an error, it may still return the
// suite, so that the caller can look for more mistakes in what is Sound. Such a suite must not run.
func ParseSuite(source []byte, file string) (*Suite, error) {
	source, err := yamlfile.Content(source, file)
	if err != nil {
		return nil, err
	}
	var read *Suite
	m, decoded := new(mistakes), suiteFile()
	s := decoded.Field(0).Addr().Interface().(*Suite)
	s.Canary = DefaultCanary
	err = m.Check(source, file, decoded.Addr().Interface(), nil, func() {
		s.Parts, s.file, s.source, s.mistakes = partsOf(decoded), file, source, m
		s.validate(m)
		read = s
	})
	return read, err
}

// Sound reports whether ParseSuite has found no mistake in a value, such as hammers[0].ttl.
func (s *Suite) Sound(path string) bool { return s.mistakes == nil || s.mistakes.Sound(path) }

// at adds the place in the file to a problem.
func (s *Suite) at(p *problem) error { return locate(s.source, s.file, p) }

func (s *Suite) validate(m *mistakes) {
	m.Add(
		must(s.Name != "", "suite", "missing, expected a line such as suite: locks"),
		must(nameForm.MatchString(s.Name) && !strings.Contains(s.Name, "/"), "suite", "%q, expected lowercase letters, digits and -", s.Name),
		must(!strings.ContainsFunc(s.About, unicode.IsControl), "about", "%q, expected one line", s.About),
		must(len(s.Scenarios) > 0 || s.HasParts(), "scenarios", "none given, expected names, patterns or files of scenarios").Given("searches", "comparisons", "hammers", "apps"),
		must(s.Control == "" || s.Control == NoControl, "control", "%q, expected %s", s.Control, NoControl),
		must(s.Canary.Scenario != "", "canary", "no scenario given").Of("scenario"),
		oneOf("canary.guard", s.Canary.Guard, workloads.Forms()),
	)
	for i, text := range s.Locks {
		_, err := ParseLock(text)
		m.Add(must(err == nil, fmt.Sprintf("locks[%d]", i), "%v", err))
	}
	for i, e := range s.Scenarios {
		path := fmt.Sprintf("scenarios[%d]", i)
		if e.Scenario == "" && e.Trials == 0 { // it is null
			m.Add(wrong(path, "no scenario given"))
		}
		m.Add(
			must(e.Scenario != "", path, "no scenario given").Of("scenario"),
			must(e.Trials >= 1 && e.Trials <= experiment.MaxTrials, path+".trials", "%d, expected 1 to %d", e.Trials, experiment.MaxTrials),
		)
		for k, g := range e.Guards {
			m.Add(oneOf(fmt.Sprintf("%s.guards[%d]", path, k), g, workloads.Forms()))
		}
		m.Add(must(!hasDuplicates(e.Guards), path+".guards", "a guard is listed twice"))
		for k, lock := range e.Except {
			m.Add(must(slices.Contains(s.Locks, lock), fmt.Sprintf("%s.except[%d]", path, k), "%q is not in the list locks", lock).Given("locks"))
		}
	}
	for _, p := range s.Parts {
		p.validate(m)
	}
}

// SuitePrefix is the start of the file name of an embedded suite.
const SuitePrefix = "suites:"

// FindSuite resolves an argument that names a suite: an embedded suite in files, or a file on disk.
// It returns nil if the argument names no suite. For a suite with an error, see ParseSuite.
// The argument suites/x.yaml also finds the embedded
// suite x, if there is no such file on disk.
func FindSuite(arg string, files fs.FS) (*Suite, error) {
	name := arg + ".yaml"
	if isYAML(arg) {
		source, err := yamlfile.Read(arg)
		if err == nil && isSuite(source, arg) {
			return ParseSuite(source, arg)
		}
		dir, base := path.Split(path.Clean(filepath.ToSlash(arg)))
		if !errors.Is(err, os.ErrNotExist) || dir != "suites/" {
			return nil, nil // the file is then read as a scenario, which reports the errors
		}
		name = base
	}
	source, err := fs.ReadFile(files, name)
	if err != nil {
		return nil, nil
	}
	s, err := ParseSuite(source, SuitePrefix+name)
	if err == nil {
		s.embedded = true
	}
	return s, err
}

// SuiteNames lists the embedded suites.
func SuiteNames(files fs.FS) ([]string, error) {
	names, err := fs.Glob(files, "*.yaml")
	for i := range names {
		names[i] = strings.TrimSuffix(names[i], ".yaml")
	}
	return names, err
}

// Selection holds the runs that a suite selects.
type Selection struct {
	Scenarios []*Scenario // each with the selected guards only
	Trials    map[string]int
	Canary    *Scenario // with one guard only
}

// Select looks up all scenarios of a suite. A later entry for a scenario replaces an earlier one. The error has all
// mistakes that ParseSuite could not see.
func (s *Suite) Select(c Catalogue) (*Selection, error) {
	sel := &Selection{Trials: map[string]int{}}
	except, err := s.selectScenarios(c, sel)
	if err == nil && len(s.Locks) > 0 && s.Sound("scenarios") && s.Sound("locks") {
		err = s.replaceLocks(sel, except)
	}
	if err = errors.Join(err, s.selectCanary(c, sel)); err != nil {
		return nil, err
	}
	if s.Control == NoControl {
		for _, one := range sel.Scenarios {
			one.Control = NoControl
		}
	}
	return sel, nil
}

// selectScenarios returns the locks with which each scenario does not run.
func (s *Suite) selectScenarios(c Catalogue, sel *Selection) (except map[string][]string, errs error) {
	shared, err := c.cached()
	if err != nil {
		return nil, err
	}
	except = map[string][]string{}
	var failed []string // a file with mistakes may be listed twice
	for i, e := range s.Scenarios {
		at := fmt.Sprintf("scenarios[%d]", i)
		if !s.Sound(at+".scenario") || slices.Contains(failed, e.Scenario) {
			continue
		}
		if !s.Sound(at + ".guards") {
			e.Guards = nil
		}
		found, err := s.entry(shared, at, e)
		if err != nil {
			errs, failed = errors.Join(errs, err), append(failed, e.Scenario)
			continue
		}
		for _, one := range found {
			k := slices.IndexFunc(sel.Scenarios, func(o *Scenario) bool { return o.Name == one.Name })
			if k < 0 {
				k = len(sel.Scenarios)
				sel.Scenarios = append(sel.Scenarios, one)
			}
			if have := sel.Scenarios[k]; have.File != one.File {
				errs = errors.Join(errs, s.at(wrong(at, fmt.Sprintf("two scenarios have the name %s: %s and %s", one.Name, have.File, one.File))))
			}
			sel.Scenarios[k], sel.Trials[one.Name], except[one.Name] = one, e.Trials, e.Except
		}
	}
	return except, errs
}

// replaceLocks gives the scenarios the locks of the suite, and their known bugs.
func (s *Suite) replaceLocks(sel *Selection, except map[string][]string) (errs error) {
	if sel.Scenarios, errs = WithLocks(sel.Scenarios, s.Locks, func(*Scenario) bool { return false }); errs != nil {
		return s.at(wrong("locks", errs.Error()))
	}
	sel.Scenarios = slices.DeleteFunc(sel.Scenarios, func(one *Scenario) bool {
		return slices.Contains(except[one.OriginalName], one.ReplacementLock)
	})
	for _, one := range sel.Scenarios {
		sel.Trials[one.Name] = sel.Trials[one.OriginalName]
	}
	for _, name := range slices.Sorted(maps.Keys(s.Known)) {
		found := false
		for _, one := range sel.Scenarios {
			switch {
			case path.Dir(one.Name) == name:
				for guard := range one.Expect {
					one.Expect[guard] = s.Known[name].insteadOf(one.Expect[guard])
				}
				one.Control, found = NoControl, true
			case one.Name == name && one.Expect[workload.None].Outcome != "":
				one.Expect[workload.None], found = s.Known[name].insteadOf(one.Expect[workload.None]), true
			}
		}
		errs = errors.Join(errs, s.at(must(found, "known", "no lock has a run %s without a guard", name).Of(name)))
	}
	return errs
}

func (s *Suite) selectCanary(c Catalogue, sel *Selection) error {
	if !s.Sound("canary") {
		return nil
	}
	canary, err := s.entry(c, "canary", Entry{Scenario: s.Canary.Scenario, Guards: []string{s.Canary.Guard}})
	if err != nil {
		return err
	}
	if len(canary) != 1 {
		return s.at(wrong("canary", fmt.Sprintf("%q matches %d scenarios, expected one", s.Canary.Scenario, len(canary))))
	}
	sel.Canary = canary[0]
	return nil
}

// entry finds the scenarios of one entry. at is the path of the entry in the file.
func (s *Suite) entry(c Catalogue, at string, e Entry) ([]*Scenario, error) {
	arg := e.Scenario
	if isYAML(arg) {
		if s.embedded {
			return nil, s.at(wrong(at, fmt.Sprintf("%q: a built-in suite cannot name files", arg)))
		}
		arg = s.Beside(arg)
		if source, err := yamlfile.Read(arg); err == nil && isSuite(source, arg) {
			return nil, s.at(wrong(at, fmt.Sprintf("%s is a suite, but a suite can list only scenarios", arg)))
		}
	}
	found, err := c.Find(arg)
	if errors.Is(err, ErrUnknown) || errors.Is(err, fs.ErrNotExist) {
		return nil, s.at(wrong(at, err.Error()))
	}
	if err != nil || len(e.Guards) == 0 {
		return found, err
	}
	var fit []*Scenario
	for _, one := range found {
		if narrow := one.Only(e.Guards); len(narrow.Guards) > 0 {
			fit = append(fit, narrow)
		}
	}
	if len(fit) == 0 {
		return nil, s.at(wrong(at, fmt.Sprintf("%s has no guard %s", e.Scenario, strings.Join(e.Guards, ", "))))
	}
	return fit, nil
}

// Only returns the scenario with fewer guards: it keeps those that are in the given list.
func (s *Scenario) Only(some []string) *Scenario {
	c := *s
	c.Guards, c.Expect = nil, map[string]Expect{}
	for _, g := range s.Guards {
		if slices.Contains(some, g) {
			c.Guards = append(c.Guards, g)
			c.Expect[g] = s.Expect[g]
		}
	}
	return &c
}
