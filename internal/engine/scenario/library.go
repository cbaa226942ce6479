//go:build !js

package scenario

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"strings"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
	embedded "lockchaos/libraries"
)

// This file reads the locks of the catalogue of libraries: NAME[@VERSION][:OPTION=VALUE]…

// libraryLock returns the host of a library. It leaves out the settings of the servers.
func libraryLock(spec lockspec.Spec) (Lock, error) {
	if err := spec.Settings.Check(); err != nil {
		return Lock{}, fmt.Errorf("%s: %w", spec.Release(), err)
	}
	options := map[string]any{}
	_, given := spec.Settings.Split()
	for _, s := range given {
		options[s.Name] = s.Value
	}
	if nodes := spec.Nodes(); nodes != "" {
		options[lockspec.Nodes] = nodes
	}
	h, err := libraries.Choose(spec.Release(), options)
	if err != nil {
		return Lock{}, err
	}
	return Lock{System: locks.External, Command: h.Command(), Layout: Layout(h.Nodes), Settings: h.Settings}, nil
}

// expandLibrary replaces a library in lock.system by the command of its host.
func (l *Lock) expandLibrary() *problem {
	spec, err := lockspec.Parse(l.System)
	if err != nil { // the system is external, or the caller reports it
		return nil
	}
	if h, err := libraries.Choose(spec.Release(), nil); err == nil && spec.Settings != nil { // here, any setting selects the library
		spec = spec.WithVersion(h.Version())
	}
	options := map[string]any{}
	maps.Copy(options, l.Settings)
	if l.Layout != "" {
		options[lockspec.Nodes] = l.Layout
	}
	if spec, _ = spec.WithOptions(options); !spec.IsLibrary() {
		return nil
	}
	if len(l.Command) > 0 {
		return wrong("lock.command", "only for the system external")
	}
	library, err := choose(spec)
	if err != nil {
		return wrong("lock.system", err.Error())
	}
	l.System, l.Command, l.Replicas = library.System, library.Command, cmp.Or(l.Replicas, library.Replicas)
	l.Layout, l.Settings = library.Layout, library.Settings
	return nil
}

// Family returns the name of the lock without the version of its library.
func (l Lock) Family() string {
	if h, _ := libraries.OfCommand(l.Command); h != nil {
		return Word(h.Library().Name + "-" + h.Form())
	}
	return l.Name()
}

// Title names the library, its version and its form. It is "" for a lock that is not from the catalogue.
func (l Lock) Title() string {
	if h, _ := libraries.OfCommand(l.Command); h != nil {
		return h.String()
	}
	return ""
}

func (l Lock) hasSessionForm() bool {
	h, _ := libraries.OfCommand(l.Command)
	return h != nil && h.EndsWithSession()
}

// scenarioOfBug returns the embedded scenario of a known bug by its path in a clone, or nil.
func scenarioOfBug(file string) []byte {
	name, inLibraries := strings.CutPrefix(file, "libraries/")
	if !inLibraries || !strings.HasSuffix(name, ".scenario.yaml") {
		return nil
	}
	source, _ := fs.ReadFile(embedded.Bugs, name) // the caller reports a missing file
	return source
}
