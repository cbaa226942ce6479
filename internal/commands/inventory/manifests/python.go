package manifests

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

var (
	// requirement matches a name with its extras. The groups are the name and the rest.
	requirement   = lazy.Compile(`^\s*([A-Za-z0-9][\w.-]*)\s*(?:\[[^\]]*\])?\s*\(?\s*((?:[<>=!~@][^;#\\)]*)?)(?:[;#\\)]|--|$)`)
	pinned        = lazy.Compile(`^(?:===?\s*)?(\d[^\s,*|]*)$`)
	nameSeparator = lazy.Compile(`[-_.]+`)
	includeLine   = lazy.Compile(`^\s*(?:-[rc]\s*|--(?:requirement|constraint)[\s=]+)([^\s:]+)(?:\s|$)`)
	eggName       = lazy.Compile(`^[^#]*\S#egg=([\w.-]+)`)
	// sourceName matches a path or an address without #egg. The group is the likely name of its package.
	sourceName = lazy.Compile(`^\s*(?:-e\s*|--editable[\s=]+)?[\w.][^\s#]*/([A-Za-z][\w-]*?)(?:-py|-fork|-\d\S*)?(?:[./@#\[\s]|$)`)
)

// pythonVersion reads a constraint of pip, Poetry or Pipenv.
func pythonVersion(name, text string) dependency {
	name = nameSeparator.ReplaceAllString(strings.ToLower(name), "-")
	text, _, _ = strings.Cut(text, "--")
	text = strings.TrimSpace(text)
	if m := pinned.FindStringSubmatch(text); m != nil {
		return exactly(name, m[1])
	}
	if strings.HasPrefix(text, "@") {
		return unresolved(name, notReleased)
	}
	return anyOf(name, text)
}

func (m *manifest) require(line string) {
	if found := eggName.FindStringSubmatch(line); found != nil {
		m.add(pythonVersion(found[1], "@"))
	} else if found := requirement.FindStringSubmatch(strings.TrimSpace(line)); found != nil {
		m.add(pythonVersion(found[1], found[2]))
	} else if found := sourceName.FindStringSubmatch(line); found != nil {
		m.add(pythonVersion(found[1], "@"))
	}
}

func readRequirements(_ *Tree, m *manifest, text []byte) error {
	for line := range strings.Lines(strings.NewReplacer("\\\n", " ", "\u00a0", " ").Replace(string(text))) {
		if found := includeLine.FindStringSubmatch(line); found != nil {
			m.includes = append(m.includes, m.beside(found[1]))
		}
		m.require(line)
	}
	return nil
}

// constrained matches a requirement with a version, in a string of setup.py or a line of setup.cfg.
var constrained = lazy.Compile(`(?m)^\s*#.*|(?:["']|^[ \t]+)([A-Za-z][\w.-]*(?:\[[^\]\n]*\])? *(?:[<>]=?|[=!~]=) *\d[^"'\n]*)`)

func readSetup(_ *Tree, m *manifest, text []byte) error {
	for _, found := range constrained.FindAllStringSubmatch(string(text), -1) {
		m.require(found[1])
	}
	return nil
}

// readPythonProject reads pyproject.toml, with the tables of Poetry, and Pipfile.
func readPythonProject(_ *Tree, m *manifest, text []byte) error {
	file, err := parseTOML(text)
	if err != nil {
		return err
	}
	lines := file.table("project").list("dependencies")
	for _, groups := range []table{file.table("project", "optional-dependencies"), file.table("dependency-groups")} {
		for _, group := range slices.Sorted(maps.Keys(groups)) {
			lines = append(lines, groups.list(group)...)
		}
	}
	for _, line := range lines {
		text, _ := line.(string)
		m.require(text)
	}
	poetry := file.table("tool", "poetry")
	tables := []table{poetry.table("dependencies"), file.table("packages")}
	for _, group := range slices.Sorted(maps.Keys(poetry.table("group"))) {
		tables = append(tables, poetry.table("group", group, "dependencies"))
	}
	for _, packages := range tables {
		for name := range packages {
			details := packages.table(name)
			version := cmp.Or(packages.text(name), details.text("version"))
			if details.text("git")+details.text("path")+details.text("url")+details.text("file") != "" {
				version = "@"
			}
			m.add(pythonVersion(name, version))
		}
	}
	return nil
}

var (
	lockedField = lazy.Compile(`^(name|version)\s*=\s*["']([^"']*)["']`)
	// lockedSource matches the line by which a lock file says that a package comes from no registry.
	lockedSource = lazy.Compile(`^source = \{ (?:git|path|directory|editable|virtual|url)\b|^type = "(?:git|directory|file|url)"|^git = `)
	// workspaceMember matches a module in uv.lock.
	workspaceMember = lazy.Compile(`^source = \{ (?:editable|virtual) = "([^"]*)"`)
)

// readPythonLock reads the lock files of Poetry, uv and PDM by lines, because they can be large.
func readPythonLock(_ *Tree, m *manifest, text []byte) error {
	m.members = []string{}
	name, inPackage, isLock := "", false, false
	for line := range strings.Lines(string(text)) {
		field, member := lockedField.FindStringSubmatch(line), workspaceMember.FindStringSubmatch(line)
		switch {
		case strings.HasPrefix(line, "[[package"):
			name, inPackage, isLock = "", !strings.Contains(line, "."), true
		case strings.HasPrefix(line, "["):
			inPackage, isLock = false, true
		case member != nil:
			m.members = append(m.members, m.beside(member[1]))
		case lockedSource.MatchString(line) && name != "" && len(m.dependencies) > 0:
			m.dependencies[len(m.dependencies)-1] = pythonVersion(name, "@")
		case field == nil:
		case !inPackage:
			isLock = true // the version of the format
		case field[1] == "name":
			name = field[2]
			m.add(pythonVersion(name, "@")) // until its version follows
		case name != "":
			m.dependencies[len(m.dependencies)-1] = pythonVersion(name, field[2])
		}
	}
	if !isLock {
		return errors.New("no table [[package]]")
	}
	return nil
}

func readPipfileLock(_ *Tree, m *manifest, text []byte) error {
	var file struct {
		Default map[string]struct{ Version string }
	}
	if err := decodeJSON(text, &file); err != nil {
		return err
	}
	for name, p := range file.Default {
		m.add(pythonVersion(name, cmp.Or(p.Version, "@")))
	}
	return nil
}
