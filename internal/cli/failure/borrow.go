package failure

import (
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// borrow links what a failure file lacks on purpose from the receiver's own project: packages, settings and data. It
// adds each link to HostFiles, so that the receiver sees it before the consent.
func (o *Opened) borrow(root *os.Root) {
	names := map[string]bool{}
	for _, name := range o.index.LeftOut {
		names[name] = true
	}
	for name := range o.packed {
		for name != "." {
			name = path.Dir(name)
			for _, packages := range packageFolders {
				names[path.Join(name, packages)] = true
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		own := receiversFile(name)
		switch {
		case own == "", o.index.GoBuild != nil && isGoVendor(own):
			continue
		case o.useInterpreter(name):
		case root.MkdirAll(path.Dir(name), 0o700) != nil || o.tree.Borrow(root, name, own) != nil: // the name is taken
			continue
		}
		o.HostFiles = append(o.HostFiles, Entry{Name: name, Remark: "not in the file, so it uses your " + own})
	}
}

// useInterpreter reports whether a name is an interpreter of the receiver's project. Its virtual environment works
// only in its own place.
func (o *Opened) useInterpreter(name string) bool {
	own := receiversFile(name)
	if !redact.IsLauncher(filepath.Base(own)) || !input.IsFile(own) {
		return false
	}
	o.programs = filepath.Dir(own)
	return true
}

// receiversFile looks for a name in the working folder and above it. It returns "" if there is none.
func receiversFile(name string) string {
	dir, err := os.Getwd()
	for err == nil && filepath.IsLocal(name) && dir != "/" {
		if input.Exists(filepath.Join(dir, name)) {
			return filepath.Join(dir, name)
		}
		dir = filepath.Dir(dir)
	}
	return ""
}

// SetEnvironment lets the host find its modules and its interpreter. Call it only after the consent.
func (o *Opened) SetEnvironment() {
	prepend := func(variable, dir string) {
		_ = os.Setenv(variable, strings.TrimSuffix(dir+":"+os.Getenv(variable), ":")) // the host reports what it cannot find
	}
	for _, dir := range slices.Backward(o.index.PythonPath) {
		if filepath.IsLocal(dir) && !strings.Contains(dir, ":") {
			prepend("PYTHONPATH", filepath.Join(o.Host, dir))
		}
	}
	if o.programs != "" {
		prepend("PATH", o.programs)
	}
}
