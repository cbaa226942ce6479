package cli

import (
	"errors"
	"strings"

	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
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

// chooseLock returns --lock with the values of --option and --nodes as its settings, so that manifests and repeat
// commands have them.
func chooseLock(lock string, texts []string, nodes string) (string, error) {
	options, err := experiment.ReadOptions(texts)
	switch {
	case err != nil, texts == nil && nodes == "":
		return lock, err
	case strings.Contains(nodes, ","):
		return "", input.BadValue("nodes", "%s: expected one value. To compare several, use hammer or versus", nodes)
	case lock == "" && texts == nil:
		return "", errNodesWithoutLock
	case lock == "":
		return "", errOptionWithoutLock
	}
	spec, err := lockspec.Parse(lock)
	if err != nil {
		return "", input.BadFlag("lock", err)
	}
	spec, takesOptions := spec.WithOptions(options)
	if !takesOptions {
		return "", errOptionWithoutLock
	}
	c, err := scenario.Choose(spec.String(), nil, nodes)
	if _, named := errors.AsType[*input.FlagError](err); !named {
		err = input.BadFlag("lock", err)
	}
	return c.Spec.String(), err
}

var (
	errNodesWithoutLock  = errors.New("--nodes needs --lock with Redlock, a library or the command of your adapter")
	errOptionWithoutLock = errors.New("--option needs --lock with a library that chaos list shows, or with a built-in lock. For another lock, write its options into a scenario")
)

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
		all, err = deployment.OnNodes([]string{f.Lock.Value}, f.Nodes.Value)
		return append(listed, all...), input.BadFlag("nodes", err)
	case isTyped:
		all, err = deployment.OnNodes(listed, f.Nodes.Value)
		return all, input.BadFlag("nodes", err)
	}
	return nil, errNodesWithoutLock
}
