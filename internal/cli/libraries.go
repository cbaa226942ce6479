package cli

import (
	"errors"
	"strings"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/text/input"
)

// libraryRows describes the libraries for chaos list.
func libraryRows() (rows [][]string) {
	for _, l := range libraries.Installable() {
		about := l.About
		if forms := l.Forms(); len(forms) > 1 {
			about += "; kinds: " + strings.Join(forms, ", ")
		}
		if options := l.Options(); len(options) > 0 {
			about += "; options: " + strings.Join(options, ", ")
		}
		rows = append(rows, []string{l.Name + "@" + l.Version, about})
	}
	return rows
}

const optionHelp = "an option for the library in --lock, such as kind=fair; may be repeated"

// chooseLock reads --lock, --option and --nodes. Without --lock, it returns the zero value.
func chooseLock(lock string, texts []string, nodes string) (c scenario.Choice, err error) {
	options, err := call.ReadOptions(texts)
	if strings.Contains(nodes, ",") {
		return c, input.BadValue("nodes", "%s: expected one value. To compare several, use hammer or versus", nodes)
	}
	if err == nil && lock != "" {
		c, err = scenario.Choose(lock, options, nodes)
		if err == nil && nodes != "" {
			err = input.BadFlag("nodes", column.CheckLayout(c.Text, nodes))
		}
		if _, named := errors.AsType[*input.FlagError](err); !named {
			err = input.BadFlag("lock", err)
		}
	}
	switch {
	case err != nil:
		return c, err
	case len(options) > 0 && !c.IsLibrary:
		return c, errors.New("--option needs --lock with a library that chaos list shows. For another lock, write its options into a scenario")
	case nodes != "" && lock == "":
		return c, errors.New("--nodes needs --lock with a library or the command of your adapter")
	}
	return c, nil
}

// readLock makes --option and --nodes a part of --lock, so that manifests and repeat commands have them.
func (f *runFlags) readLock() error {
	if f.options == nil && f.nodes == "" {
		return nil
	}
	c, err := chooseLock(f.lock, f.options, f.nodes)
	f.lock = c.Text
	return err
}

// columnsOf returns the locks of hammer or versus. listed are those of --locks, which may be the default ones. --nodes is
// for --lock, or else for the locks that the user has listed.
func (f *runFlags) columnsOf(listed []string) (all []string, err error) {
	isTyped := f.flags.Changed("locks")
	isAlone := strings.Contains(f.nodes, ",")
	if isAlone && !isTyped {
		listed = nil
	}
	switch {
	case f.nodes == "" && f.lock == "":
		return listed, nil
	case f.nodes == "":
		return append(listed, f.lock), nil
	case f.lock != "":
		all, err = column.OnNodes([]string{f.lock}, f.nodes)
		return append(listed, all...), input.BadFlag("nodes", err)
	case isTyped:
		all, err = column.OnNodes(listed, f.nodes)
		return all, input.BadFlag("nodes", err)
	}
	return nil, errors.New("--nodes needs --lock with a library or the command of your adapter")
}
