package failure

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"

	"lockchaos/internal/cli/git"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/redact"
)

// project is the place of the sender's adapter.
type project struct {
	root   string // the clone, or else folder or a folder above it
	folder string // in which the adapter ran
	clone  git.Clone
	built  goProgram
}

// projectOf finds the project of the run in dir.
func projectOf(ctx context.Context, m *results.Manifest, dir string, command []string) (*project, error) {
	folder := m.HostFolder(dir)
	if !NamesFiles(command, folder) && NamesFiles(command, ".") { // the results have moved
		folder = "."
	}
	folder, err := input.RealPath(folder)
	if err != nil {
		return nil, err
	}
	clone := git.Around(ctx, folder)
	p := &project{root: cmp.Or(string(clone), folder), folder: folder, clone: clone}
	if file := programOf(command); file != "" {
		p.built = p.goProgram(within(folder, file))
	}
	return p, nil
}

// programOf returns the file that a command runs: its script or its own program. It returns "" if the command names none.
func programOf(command []string) (file string) {
	for _, w := range redact.Split(command) {
		if w.IsProgram && !redact.IsLauncher(w.Public) && (strings.Contains(w.Public, "/") || redact.IsScript(w.Public)) {
			file = w.Public
		}
	}
	return file
}

// NamesFiles reports whether a folder has code that a command names: a script, a module or a class path.
func NamesFiles(command []string, folder string) bool {
	for _, w := range redact.Split(command) {
		name, _, _ := strings.Cut(strings.TrimSuffix(w.Public, "/*"), ":")
		module := within(folder, strings.ReplaceAll(name, ".", "/"))
		isModule := !strings.Contains(name, "/") && name != "." && (input.Exists(module) || input.Exists(module+".py"))
		if name != "" && !redact.IsLauncher(name) && (input.Exists(within(folder, name)) || isModule) {
			return true
		}
	}
	return false
}

// describe returns the index for the run in dir, without its list of files.
func (p *project) describe(ctx context.Context, dir string, command []string) index {
	x := index{Folder: relative(p.root, p.folder)}
	if dir, err := input.RealPath(dir); err == nil && below(p.root, dir) {
		x.Run = relative(p.folder, dir)
	}
	if call := callOf(dir); git.IsCommit(call.Commit) {
		x.Commit, x.Dirty = call.Commit, !call.Clean
	}
	code := programOf(p.portable(redact.Command(command)))
	if p.built.source != "" {
		x.GoBuild, code = &goBuild{Program: relative(p.root, p.built.rebuilt()), Tags: p.built.tags}, relative(p.folder, p.built.source)
	}
	if x.Commit != "" && code != "" && !p.clone.Has(ctx, x.Commit, strings.TrimPrefix(filepath.Join("/", x.Folder, code), "/")) {
		x.Dirty = true
	}
	for _, w := range redact.Split(command) {
		if file := within(p.folder, w.Public); w.IsProgram && redact.IsLauncher(file) && input.IsFile(file) && below(p.root, file) {
			x.LeftOut = append(x.LeftOut, relative(p.root, file)) // a virtual environment
		}
	}
	return x
}

// callOf returns the nearest result above a run that names a commit. A part of a suite names none.
func callOf(dir string) (call results.Result) {
	dir, _ = input.RealPath(dir) // the caller has opened it
	for ; call.Commit == "" && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		_ = results.Load(dir, results.ResultFile, &call) // most folders have none
	}
	return call
}

// portable returns a command for another copy of the project.
func (p *project) portable(command []string) (moved []string) {
	for _, w := range redact.Split(command) {
		switch file := within(p.folder, w.Public); {
		case w.IsProgram && file == p.built.file && p.built.source != "":
			w.Public = "./" + relative(p.folder, p.built.rebuilt())
		case w.IsProgram && redact.IsLauncher(w.Public) && filepath.Base(file) == "python" && w.Public != "python":
			w.Public = "python3" // only a virtual environment is sure to have the short name
		case w.IsProgram && redact.IsLauncher(w.Public):
			w.Public = filepath.Base(file)
		default:
			w.Public = absolutePath.ReplaceAllStringFunc(w.Public, p.portablePath)
		}
		moved = append(moved, w.Public+w.Value)
	}
	return moved
}

// portablePath keeps only the name of a file outside the project. Its argument is a match of absolutePath.
func (p *project) portablePath(match string) string {
	before, file, _ := strings.Cut(match, "/")
	file = "/" + file
	if dir, err := input.RealPath(filepath.Dir(file)); err == nil && below(p.root, dir) {
		return before + "./" + relative(p.folder, filepath.Join(dir, filepath.Base(file)))
	}
	return before + filepath.Base(file)
}

// within returns the path of a name for a program that runs in a folder.
func within(folder, name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(folder, name)
}

// relative needs two absolute paths.
func relative(from, to string) string {
	rel, _ := filepath.Rel(from, to)
	return rel
}

func below(dir, file string) bool { return filepath.IsLocal(relative(dir, file)) }
