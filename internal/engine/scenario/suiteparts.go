package scenario

import (
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"

	"lockchaos/internal/engine/experiment"
)

// Part is a call of explore, versus, hammer or app in a suite.
type Part struct {
	Command experiment.Command
	At      string // the path of its entry in the file, such as searches[0]
	Entry   experiment.Entry
}

// PartLists has the keys under which a suite lists the calls of each command, in the order in which they run.
var PartLists = []struct {
	Key     string
	Command experiment.Command
}{{"searches", experiment.Explore}, {"comparisons", experiment.Versus}, {"hammers", experiment.Hammer}, {"apps", experiment.App}}

// suiteFile returns the struct that a suite is decoded into: a Suite, and then a field for each of PartLists.
func suiteFile() reflect.Value {
	fields := []reflect.StructField{{Name: "Suite", Type: reflect.TypeFor[Suite](), Tag: `yaml:",inline"`}}
	for _, list := range PartLists {
		tag := reflect.StructTag(fmt.Sprintf("yaml:%q", list.Key))
		fields = append(fields, reflect.StructField{Name: strings.ToUpper(list.Key), Type: reflect.SliceOf(list.Command.EntryType()), Tag: tag})
	}
	return reflect.New(reflect.StructOf(fields)).Elem()
}

// partsOf returns the parts in a decoded suiteFile.
func partsOf(file reflect.Value) (parts []Part) {
	for i, list := range PartLists {
		entries := file.Field(1 + i)
		for k := range entries.Len() {
			parts = append(parts, Part{list.Command, fmt.Sprintf("%s[%d]", list.Key, k), experiment.EntryOf(entries.Index(k))})
		}
	}
	return parts
}

// HasParts reports whether the suite has more than scenarios.
func (s *Suite) HasParts() bool { return len(s.Parts) > 0 }

// Beside returns the path of a file that the suite names.
func (s *Suite) Beside(file string) string {
	if filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(filepath.Dir(s.file), file)
}

// ErrorAt returns an error with the line of a value in the suite, such as searches[0].depth.
func (s *Suite) ErrorAt(path, message string) error { return s.at(wrong(path, message)) }

var partName = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,79}$`)

// validate checks what the command cannot tell from its flags.
func (p Part) validate(m *mistakes) {
	name, on := p.Entry.Text("name"), p.Entry.Text("on")
	m.Add(
		must(p.Command != experiment.Explore || p.Entry["lock"] != nil, p.At, "no lock given, expected a key such as lock: redis-py@8.2.1").Of("lock"),
		must(p.Command != experiment.Versus || len(p.Entry["locks"]) > 0, p.At, "no locks given, expected a key such as locks: [single, redlock]").Of("locks"),
		must(p.Command != experiment.App || p.Entry["command"] != nil, p.At, "no command given, expected a key such as command: python3 job.py").Of("command"),
		must(name == "" || partName.MatchString(name), p.At+".name", "%q, expected at most 80 lowercase letters, digits and -", name),
		must(p.Command == experiment.Explore || on == "" || on == Local || on == Simulation, p.At+".on", "%q, expected local or sim", on),
	)
	for _, key := range p.Command.Keys() {
		list, isGiven := p.Entry[key.Name]
		m.Add(must(!isGiven || len(list) > 0, p.At+"."+key.Name, "an empty list, expected names, or no such key"))
	}
}
