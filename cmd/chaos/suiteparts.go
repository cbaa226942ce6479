package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"lockchaos/inventory"
	"lockchaos/results"
	"lockchaos/scenario"
)

// This file turns the searches and comparisons of a suite into calls of explore and versus. Each key becomes the
// flag of the same name, and the command checks its value.

// part is a planned part of a suite. at is the path of its entry in the file, such as searches[0].
type part struct {
	*results.Result
	at   string
	from origin // of its call
}

// partsOf returns the searches and comparisons of a suite. world is the value of --on, and remote has its flags.
func partsOf(suite *scenario.Suite, world string, remote []string) (parts []part, err error) {
	add := func(at, name string, heading *results.Result, wrong error) error {
		if wrong != nil {
			return errorOfPart(suite, at, wrong.Error())
		}
		heading.Name = name
		if slices.ContainsFunc(parts, func(p part) bool { return p.Folder() == heading.Folder() }) {
			return suite.ErrorAt(at+".name", fmt.Sprintf("two entries have the name %s: give each its own name", name))
		}
		parts = append(parts, part{Result: heading, at: at})
		return nil
	}
	for i, s := range suite.Searches {
		if s.Accept != "" {
			s.Accept = suite.Beside(s.Accept)
		}
		if s.VersionFrom != "" {
			s.Lock, err = inventory.WithVersion(s.Lock, suite.Beside(s.VersionFrom))
			s.VersionFrom = ""
		}
		if err != nil {
			return nil, suite.ErrorAt(fmt.Sprintf("searches[%d].version_from", i), err.Error())
		}
		heading, wrong := planSearch(flagsOfKeys(s))
		if err := add(fmt.Sprintf("searches[%d]", i), cmp.Or(s.Name, searchName(s)), heading, wrong); err != nil {
			return nil, err
		}
	}
	for i, c := range suite.Comparisons {
		c.On = cmp.Or(c.On, world)
		args := flagsOfKeys(c)
		if c.On == scenario.Remote {
			args = append(args, remote...)
		}
		heading, wrong := planVersus(args)
		if err := add(fmt.Sprintf("comparisons[%d]", i), cmp.Or(c.Name, "locks"), heading, wrong); err != nil {
			return nil, err
		}
	}
	return parts, nil
}

// searchName has no version, so that the search keeps its name after an upgrade.
func searchName(s scenario.Search) string {
	text, _ := scenario.WithOptions(s.Lock, s.Options)
	l, err := scenario.ParseLock(text)
	if err != nil { // the search reports it
		return ""
	}
	return cmp.Or(l.Family(), "lock")
}

func planSearch(args []string) (*results.Result, error) {
	var f exploreFlags
	cmd := f.command()
	if err := parseFlags(cmd, args); err != nil {
		return nil, err
	}
	if err := f.read(cmd); err != nil {
		return nil, err
	}
	return f.heading, nil
}

func planVersus(args []string) (*results.Result, error) {
	f := newVersusFlags()
	cmd := f.command()
	if err := parseFlags(cmd, args); err != nil {
		return nil, err
	}
	c, err := f.plan(checkHostCommand)
	if err != nil {
		return nil, err
	}
	return headingOfVersus(c, cmd.Flags()), nil
}

func parseFlags(cmd *cobra.Command, args []string) error {
	if err := cmd.ParseFlags(args); err != nil {
		return err
	}
	return rejectEmpty(cmd.Flags())
}

// flagsOfKeys returns a flag for each key that an entry of a suite has set.
func flagsOfKeys(entry any) (args []string) {
	for field, value := range reflect.ValueOf(entry).Fields() {
		key := field.Tag.Get("yaml")
		if key == "name" || value.IsZero() {
			continue
		}
		flag := "--" + strings.ReplaceAll(key, "_", "-") + "="
		switch v := reflect.Indirect(value).Interface().(type) {
		case []string:
			args = append(args, flag+commaList(v))
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(v)) {
				args = append(args, "--option="+optionText(name, v[name]))
			}
		default:
			args = append(args, flag+fmt.Sprint(v))
		}
	}
	return args
}

// optionText returns the value of --option that readOptions reads as this name and value.
func optionText(name string, value any) string {
	plain := fmt.Sprintf("%s=%v", name, value)
	if read, err := readOptions([]string{plain}); err == nil && reflect.DeepEqual(read[name], value) {
		return plain
	}
	quoted, _ := json.Marshal(value) // readOptions refuses an empty value
	return name + "=" + string(quoted)
}

var blamedFlag = regexp.MustCompile(`^--([a-z-]+):? `)

// errorOfPart points to the key whose flag the error of a command names. Other errors are about the lock.
func errorOfPart(suite *scenario.Suite, at, message string) error {
	key := "lock"
	if strings.HasPrefix(at, "comparisons") {
		key = "locks"
	}
	if m := blamedFlag.FindStringSubmatch(message); m != nil {
		key, message = strings.NewReplacer("-", "_", "option", "options").Replace(m[1]), message[len(m[0]):]
	}
	return suite.ErrorAt(at+"."+key, message)
}
