package cli

import (
	"errors"
	"strings"

	"lockchaos/internal/engine/column"
	"lockchaos/internal/engine/experiment"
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

// chooseLock reads --lock, --option and --nodes. Without --lock, it returns the zero value.
func chooseLock(lock string, texts []string, nodes string) (c scenario.Choice, err error) {
	options, err := experiment.ReadOptions(texts)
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
	if f.Options.Value == nil && f.Nodes.Value == "" {
		return nil
	}
	c, err := chooseLock(f.Lock.Value, f.Options.Value, f.Nodes.Value)
	f.Lock.Value = c.Text
	return err
}

// columnsOf returns the locks of hammer or versus. listed are those of --locks, which may be the default ones. --nodes is
// for --lock, or else for the locks that the user has listed.
func (f *runFlags) columnsOf(listed []string) (all []string, err error) {
	isTyped := f.Locks.Given
	isAlone := strings.Contains(f.Nodes.Value, ",")
	if isAlone && !isTyped {
		listed = nil
	}
	switch {
	case f.Nodes.Value == "" && f.Lock.Value == "":
		return listed, nil
	case f.Nodes.Value == "":
		return append(listed, f.Lock.Value), nil
	case f.Lock.Value != "":
		all, err = column.OnNodes([]string{f.Lock.Value}, f.Nodes.Value)
		return append(listed, all...), input.BadFlag("nodes", err)
	case isTyped:
		all, err = column.OnNodes(listed, f.Nodes.Value)
		return all, input.BadFlag("nodes", err)
	}
	return nil, errors.New("--nodes needs --lock with a library or the command of your adapter")
}
