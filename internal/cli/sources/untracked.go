package sources

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/redact"
)

// This file looks for untracked files that were built or installed for another version of the project.

var (
	// compiled matches a file that only a build can run. built matches the result of a build.
	compiled = lazy.Compile(`\.(?:[cm]?ts|[jt]sx|java|kt|scala|cs|pyx|c|cc|cpp|rs|proto)$`)
	built    = lazy.Compile(`(?:\.(?:so|node|jar|class|dll|wasm)|_pb2(?:_grpc)?\.py)$`)
	// buildFolder is a usual name for the output of a build.
	buildFolder = lazy.Compile(`^(?:dist|build|lib|out|target|bin|classes)$`)
	// projectFile marks the top of the sources of one build.
	projectFile = lazy.Compile(`^(?:package\.json|pyproject\.toml|setup\.py|pom\.xml|build\.gradle(?:\.kts)?|Cargo\.toml)$`)
	// versionsFile names the versions of the installed packages.
	versionsFile = lazy.Compile(`^(?:package(?:-lock)?\.json|pnpm-lock\.yaml|requirements.*\.txt|pyproject\.toml|setup\.(?:py|cfg)|pom\.xml|.*\.lock)$`)
)

// Inspect takes the untracked files and folders of the working tree, and notes its doubts. It runs nothing.
func (t *Tree) Inspect(untracked []string) {
	if i := slices.IndexFunc(t.Changed, func(name string) bool { return versionsFile.MatchString(path.Base(name)) }); i >= 0 && !t.IsGo {
		t.doubtDependencies("%s has changed since the sender's commit, and the replay has used your installed packages", t.Changed[i])
	}
	for _, name := range untracked {
		switch own := filepath.Join(t.Clone, name); {
		case path.Base(name) == nodeModules:
			if t.isInPlace() && t.mayRun(node) {
				t.inspectPackages(name, own)
			}
		case input.Exists(filepath.Join(own, "composer", "autoload_real.php")) && t.mayRun(otherRuntime):
			t.checkLoader(name, ".php")
		case strings.HasPrefix(path.Base(name), ".pnp.") && t.mayRun(node):
			t.checkLoader(name, jsEndings...)
		case !t.IsGo && t.isBuildOutput(name):
			t.checkBuild(name)
		case !t.IsGo && buildFolder.MatchString(path.Base(name)): // the adapter may load it in a way that we do not see
			if source := t.changedSource(name); source != "" {
				t.doubtDependencies("%s is in no commit, and may have been built from your %s", name, source)
			}
		}
	}
	if t.mayRun(node) {
		t.inspectOuterPackages()
	}
}

// checkLoader is for generated code that loads the project's files from the folder in which it was installed.
func (t *Tree) checkLoader(name string, endings ...string) {
	if i := slices.IndexFunc(t.Changed, func(name string) bool { return slices.Contains(endings, path.Ext(name)) }); i >= 0 {
		t.doubtCode("%s may load code from your working tree, in which %s has changed", name, t.Changed[i])
	}
}

// isBuildOutput reports whether the adapter loads an untracked name that a build may have written.
func (t *Tree) isBuildOutput(name string) bool {
	own, stem := filepath.Join(t.Clone, name), strings.TrimSuffix(name, path.Ext(name))
	hasSource := slices.ContainsFunc(t.Files, func(f string) bool { return strings.HasPrefix(f, stem+".") && compiled.MatchString(f) })
	isProgram := path.Ext(name) == "" && t.commandNames(name)
	if input.Exists(filepath.Join(own, "pyvenv.cfg")) || isLink(own) || !input.IsFolder(own) && !built.MatchString(name) && !hasSource && !isProgram {
		return false
	}
	module, _, _ := strings.Cut(path.Base(name), ".")
	if path.Ext(name) == ".class" {
		return t.mayRun(otherRuntime)
	}
	isPython := !input.IsFolder(own) || input.Exists(filepath.Join(own, "__init__.py"))
	return t.commandNames(name) || t.mayRun(node) && t.jsProject().loads(name) || isPython && t.mayRun(python) && t.pythonImports()[module]
}

// commandNames reports whether the command or the class path names code at or below a name.
func (t *Tree) commandNames(name string) bool {
	paths := filepath.SplitList(os.Getenv("CLASSPATH"))
	for _, w := range redact.Split(t.Command) {
		paths = append(paths, filepath.SplitList(w.Public[strings.Index(w.Public, "=")+1:])...)
	}
	return slices.ContainsFunc(paths, func(p string) bool {
		if within, isOwn := inside(t.Clone, p); isOwn {
			return isAtOrBelow(name, within)
		}
		return p != "" && !redact.IsLauncher(p) && isAtOrBelow(name, path.Join(t.Folder, p))
	})
}

// checkBuild doubts the output of a build unless the working tree has the sender's sources, and the output is newer.
func (t *Tree) checkBuild(output string) {
	if source := t.changedSource(output); source != "" {
		t.doubtCode("%s is in no commit, and may have been built from your %s, which has changed since the sender's commit", output, source)
	}
	made := newest(filepath.Join(t.Clone, output))
	for _, name := range t.sourcesOf(output, t.Files) {
		if !made.IsZero() && compiled.MatchString(name) && newest(filepath.Join(t.Clone, name)).After(made) {
			t.doubtCode("%s is in no commit, and is older than %s", output, name)
		}
	}
}

// changedSource returns a source of the output of a build that is not the sender's, or "".
func (t *Tree) changedSource(output string) string {
	return cmp.Or(t.sourcesOf(output, t.Changed)...)
}

// sourcesOf returns the files from which an output may have been built.
func (t *Tree) sourcesOf(output string, files []string) []string {
	top := "."
	for _, name := range t.Files {
		if dir := path.Dir(name); projectFile.MatchString(path.Base(name)) && isAtOrBelow(dir, output) && len(dir) >= len(top) {
			top = dir
		}
	}
	withJS := t.mayRun(node)
	return slices.DeleteFunc(slices.Clone(files), func(name string) bool {
		if slices.Contains(jsEndings, path.Ext(name)) {
			return !withJS || !isAtOrBelow(top, name)
		}
		return !compiled.MatchString(name) || !isAtOrBelow(top, name)
	})
}

// newest returns the time of the last change of a file, or of a file in a folder. It skips jars, because a downloaded
// one may have any date.
func newest(file string) (last time.Time) {
	_ = filepath.WalkDir(file, func(_ string, d fs.DirEntry, err error) error { // an unreadable file cannot run
		if err != nil || d.IsDir() || path.Ext(d.Name()) == ".jar" {
			return nil
		}
		if info, err := d.Info(); err == nil && info.ModTime().After(last) {
			last = info.ModTime()
		}
		return nil
	})
	return last
}
