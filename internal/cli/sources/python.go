package sources

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/redact"
)

// An editable install is a .pth file, an import hook or a link, depending on the tool. Only Python understands them
// all, so we ask the adapter's interpreter where it finds each module.

//go:embed locate.py
var locateScript string

var (
	pythonImport = lazy.Compile(`(?m)^[ \t]*(?:from[ \t]+([\w.]+)[ \t]+)?import[ \t]+(\([^)]*\)|.*)`)
	dottedName   = lazy.Compile(`[A-Za-z_][\w.]*`)
	shebang      = lazy.Compile(`^#!\s*(?:/usr/bin/env\s+)?(\S*python[\d.]*)\s`)
)

// pythonModule is an answer of locate.py.
type pythonModule struct {
	Name, Place string
	Installed   bool
}

// pythonImports returns each dotted name that an import of the tree may load, each start of one, and each part.
func (t *Tree) pythonImports() map[string]bool {
	if t.imports != nil {
		return t.imports
	}
	t.imports = map[string]bool{}
	add := func(name string) {
		parts := strings.Split(strings.Trim(name, "."), ".")
		for i, part := range parts {
			t.imports[strings.Join(parts[:i+1], ".")], t.imports[part] = true, true
		}
	}
	t.eachSource([]string{".py"}, func(_, code string) {
		for _, match := range pythonImport.FindAllStringSubmatch(code, -1) {
			list, _, _ := strings.Cut(match[2], "#")
			for _, name := range dottedName.FindAllString(list, -1) {
				add(match[1] + "." + name)
			}
		}
	})
	if _, module := t.pythonCall(); module != "" {
		add(module)
	}
	return t.imports
}

// pythonModules returns the files and folders of the tree that could be each module at the top of a search path.
func (t *Tree) pythonModules() map[string][]string {
	isPackage := map[string]bool{}
	for _, name := range t.named("__init__.py") {
		isPackage[path.Dir(name)] = true
	}
	all := map[string][]string{}
	for _, name := range t.Files {
		if path.Base(name) == "__init__.py" {
			name = path.Dir(name)
		} else if path.Ext(name) != ".py" {
			continue
		}
		if module := strings.TrimSuffix(path.Base(name), ".py"); !isPackage[path.Dir(name)] && name != "." {
			all[module] = append(all[module], name)
		}
	}
	return all
}

// pythonCall returns the words that start the adapter's interpreter, and its script or module. The words are nil if the
// command does not tell them.
func (t *Tree) pythonCall() (start []string, runs string) {
	words := redact.Split(t.Command)
	last := -1
	for i, w := range words {
		if w.IsProgram {
			last = i
		}
	}
	if last < 0 {
		return nil, ""
	}
	start, runs = slices.Clone(t.Command[:last]), t.Command[last]
	if at := t.wordOf(python); at >= 0 && at < last {
		if flag := start[last-1]; strings.HasPrefix(flag, "-") && strings.HasSuffix(flag, "m") {
			start[last-1] = strings.TrimSuffix(flag, "m") + "B" // -B is harmless, and takes no module
		}
		return start, runs
	}
	if path.Ext(runs) == ".py" && slices.Contains(start, "run") { // as in uv run
		return append(start, "python"), runs
	}
	file, _ := exec.LookPath(runs) // a missing program has no first line
	if match := shebang.FindStringSubmatch(text(file)); match != nil {
		return append(start, match[1]), file
	}
	return nil, ""
}

// locate asks the interpreter for the place of each module that is not in the standard library.
func (t *Tree) locate(ctx context.Context, start []string, runs string, names []string) (found []pythonModule, err error) {
	folder := t.path(t.Folder)
	if script := filepath.Join(folder, runs); runs != "" && input.Exists(script) && !input.IsFolder(script) {
		folder = filepath.Dir(resolved(script))
	}
	question, _ := json.Marshal(map[string]any{"folder": folder, "names": names}) // texts always have a JSON form
	cmd := exec.CommandContext(ctx, start[0], append(slices.Clone(start[1:]), "-c", locateScript)...)
	cmd.Dir = t.path(t.Folder)
	cmd.Stdin = bytes.NewReader(question)
	cmd.SysProcAttr = subprocess.Attributes()
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if err != nil {
		return nil, err
	}
	out = bytes.TrimSpace(out)
	return found, json.Unmarshal(out[bytes.LastIndexByte(out, '\n')+1:], &found) // a .pth file may print something first
}

// redirectPython puts each module of the tree on PYTHONPATH that Python finds elsewhere, and checks the effect.
func (t *Tree) redirectPython(ctx context.Context) error {
	modules := t.pythonModules()
	if len(modules) == 0 {
		return nil
	}
	start, runs := t.pythonCall()
	doubt := t.doubtCode
	if start == nil {
		start, doubt = []string{"python3"}, t.doubtDependencies
		if slices.ContainsFunc(t.Changed, func(name string) bool { return path.Ext(name) == ".py" }) {
			doubt("the command does not tell which Python it starts, and an editable install may lead to your working tree")
		}
	}
	names := slices.AppendSeq(slices.Collect(maps.Keys(modules)), maps.Keys(t.pythonImports()))
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	for _, isCheck := range []bool{false, true} {
		found, err := t.locate(ctx, start, runs, names)
		if err != nil {
			doubt("%s did not tell where it finds its modules: %v", start[0], err)
			return context.Cause(ctx)
		}
		isDone := true
		for _, m := range found {
			switch name, isLost := t.counterpart(m, modules); {
			case isLost || name != "" && isCheck:
				doubt("Python loads %s from %s, and not from the sender's files", m.Name, m.Place)
			case name != "":
				isDone = false
				if err := t.prefer(m.Name, name); err != nil {
					return err
				}
			}
		}
		if isDone {
			break
		}
	}
	return nil
}

// counterpart returns the file or folder of the tree that must replace a module, or "". isLost is set if the module is
// the project's own, but we cannot tell its place in the tree.
func (t *Tree) counterpart(m pythonModule, modules map[string][]string) (name string, isLost bool) {
	if _, isThere := inside(t.Dir, m.Place); isThere && !m.Installed {
		return "", false
	}
	suffix := "/" + strings.ReplaceAll(m.Name, ".", "/")
	candidates := slices.DeleteFunc(slices.Clone(modules[path.Base(suffix)]), func(name string) bool {
		return !strings.HasSuffix("/"+strings.TrimSuffix(name, ".py"), suffix) || m.Installed && !t.isDistributed(name, suffix)
	})
	name, isOwn := inside(t.Clone, m.Place)
	isImported := t.pythonImports()[m.Name]
	switch {
	case isOwn && !m.Installed && t.Tracks(name):
		return name, false
	case len(candidates) == 1:
		return candidates[0], false
	case len(candidates) > 1:
		return "", isImported
	case !isImported:
	case m.Installed:
		if namesakes := modules[path.Base(suffix)]; slices.ContainsFunc(namesakes, func(name string) bool { return input.IsFolder(t.path(name)) }) {
			t.doubtDependencies("Python loads %s from %s, although the sender has a package of that name", m.Name, m.Place)
		}
	case isOwn && slices.ContainsFunc(t.Changed, func(changed string) bool { return isAtOrBelow(name, changed) || isAtOrBelow(changed, name) }):
		return "", true
	case !isOwn:
		t.doubtDependencies("Python loads %s from %s, which the sender's files lack", m.Name, m.Place)
	}
	return "", false
}

// isDistributed reports whether pip would install a module of the tree. Any other one only shares its name with an
// installed module. suffix is the path of its dotted name.
func (t *Tree) isDistributed(name, suffix string) bool {
	top := strings.TrimSuffix("/"+strings.TrimSuffix(name, ".py"), suffix)
	tops := []string{top}
	if slices.Contains([]string{"src", "lib", "python"}, path.Base(top)) {
		tops = append(tops, path.Dir(top))
	}
	return slices.ContainsFunc(tops, func(dir string) bool {
		return t.has(path.Join(dir, "pyproject.toml")) || t.has(path.Join(dir, "setup.py")) || t.has(path.Join(dir, "setup.cfg"))
	})
}

// prefer lets Python find a module at a name of the tree first. If the name is not the module's, a link renames it.
func (t *Tree) prefer(module, name string) error {
	file := strings.ReplaceAll(module, ".", "/")
	if path.Ext(name) == ".py" {
		file += ".py"
	}
	dir, isNamed := strings.CutSuffix(t.path(name), "/"+file)
	if !isNamed {
		dir = filepath.Join(t.Scratch, "python")
		link := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
			return err
		}
		if err := os.Symlink(t.path(name), link); err != nil {
			return fmt.Errorf("cannot give Python the sender's %s: %w", module, err)
		}
	}
	dirs := slices.DeleteFunc(filepath.SplitList(os.Getenv("PYTHONPATH")), func(other string) bool { return other == dir })
	return os.Setenv("PYTHONPATH", strings.Join(append([]string{dir}, dirs...), ":"))
}
