package failure

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/input"
	"lockchaos/internal/lazy"
)

// This file guesses which files of the project a host needs. Its functions return paths that may not exist.
// The guess packs nothing: it tells the sender what to add with --include.

var sourceExtensions = []string{".py", ".js", ".cjs", ".mjs", ".ts", ".php", ".rb", ".pl", ".sh", ".java", ".go"}

func isSource(name string) bool { return slices.Contains(sourceExtensions, filepath.Ext(name)) }

// manifests name the packages of a source file with an extension.
var manifests = map[string][]string{
	".py": {"requirements.txt"}, ".js": {"package.json"}, ".cjs": {"package.json"}, ".mjs": {"package.json"}, ".ts": {"package.json"},
	".php": {"composer.json"}, ".rb": {"Gemfile"}, ".go": {"go.mod", "go.sum"},
}

// packageFolders hold what a package manager has installed.
var packageFolders = []string{"node_modules", "vendor", "site-packages"}

var (
	quotedWord   = lazy.Compile("[\"'`]([\\w./@-]+)[\"'`]")
	anyWord      = lazy.Compile(`([\w./@-]+)`)
	pythonImport = lazy.Compile(`(?m)(?:^|;)[ \t]*(?:from[ \t]+([\w.]+)[ \t]+)?import[ \t]+(\([^)]*\)|[\w., \t]+)`)
)

// imports returns the files that a source file loads, and the manifest of its packages.
func (h *host) imports(file string) (found []string) {
	data, err := input.Source.ReadRegular(file)
	isScript := strings.HasPrefix(string(data), "#!")
	if err != nil || !isSource(file) && !isScript {
		return nil
	}
	text, dir, extension := string(data), filepath.Dir(file), filepath.Ext(file)
	for _, name := range manifests[extension] {
		found = append(found, filepath.Join(dir, name), filepath.Join(h.folder, name))
	}
	if extension == ".sh" || extension == "" {
		found = append(found, h.mentioned(text, dir, anyWord)...)
	}
	if extension == ".py" || extension == "" {
		found = append(found, h.pythonImports(text, dir)...)
		for _, match := range quotedWord.FindAllStringSubmatch(text, -1) { // as in import_module("name")
			h.named = append(h.named, h.module(match[1], dir)...)
		}
	}
	return append(found, h.mentioned(text, dir, quotedWord)...)
}

// mentioned returns the source files that a text names, from dir or from the folder of the host.
func (h *host) mentioned(text, dir string, words *lazy.Regexp) (found []string) {
	for _, match := range words.FindAllStringSubmatch(text, -1) {
		name := match[1]
		isPackage := slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return slices.Contains(packageFolders, part) })
		switch {
		case isPackage:
			continue
		case isSource(name) || filepath.Ext(name) == ".lua":
			found = append(found, filepath.Join(dir, name), h.absolute(name))
		case strings.HasPrefix(name, "./") || strings.HasPrefix(name, "../"):
			found = append(found, filepath.Join(dir, name, "index.js"))
			for _, extension := range sourceExtensions {
				found = append(found, filepath.Join(dir, name+extension))
			}
		}
		h.named = append(h.named, filepath.Join(dir, name), h.absolute(name))
	}
	return found
}

func (h *host) pythonImports(text, dir string) (found []string) {
	for _, match := range pythonImport.FindAllStringSubmatch(text, -1) {
		for item := range strings.SplitSeq(strings.Trim(match[2], "()"), ",") {
			name, _, _ := strings.Cut(strings.TrimSpace(item), " ")
			from := match[1]
			if from != "" && !strings.HasSuffix(from, ".") {
				from += "."
			}
			found = append(found, h.module(from+name, dir)...)
		}
	}
	return found
}

// module returns the files of a Python module and of the packages above it.
func (h *host) module(name, dir string) (found []string) {
	bases := append([]string{dir, h.folder}, h.folders...)
	if len(h.needed) > 0 {
		bases = append(bases, filepath.Dir(h.needed[0]))
	}
	for above := filepath.Dir(dir); below(h.folder, above) && above != h.folder; above = filepath.Dir(above) { // a host may add one to its path
		bases = append(bases, above)
	}
	plain := strings.TrimLeft(name, ".")
	if dots := len(name) - len(plain); dots > 0 {
		bases = []string{filepath.Join(dir, strings.Repeat("../", dots-1))}
	}
	for _, at := range bases {
		for part := range strings.SplitSeq(plain, ".") {
			at = filepath.Join(at, part)
			found = append(found, at+".py", filepath.Join(at, "__init__.py"))
		}
	}
	return found
}

// loadable returns the classes below a folder, and the archives and Go files in it.
func loadable(dir string) (found []string) {
	_ = filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error { // an unreadable part has nothing to pack
		extension := filepath.Ext(file)
		switch {
		case err != nil:
		case d.IsDir() && file != dir && (isPrivate(file) || slices.Contains(packageFolders, d.Name())):
			return fs.SkipDir
		case extension == ".class", filepath.Dir(file) == dir && (extension == ".jar" || extension == ".go"):
			found = append(found, file)
		}
		return nil
	})
	return found
}
