package failure

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/input"
	"lockchaos/internal/lazy"
)

// This file guesses which files of the project a host needs. Its functions return paths that may not exist.

var (
	nodeExtensions   = []string{".js", ".cjs", ".mjs", ".ts", ".cts", ".mts"}
	sourceExtensions = append([]string{".py", ".php", ".rb", ".pl", ".sh", ".java", ".go", ".lua"}, nodeExtensions...)
	// packageFolders hold what a package manager has installed.
	packageFolders = []string{"node_modules", "vendor", "site-packages"}

	quotedWord  = lazy.Compile("[\"'`}]([\\w./@-]+)[\"'`]")
	anyWord     = lazy.Compile(`([\w./@-]+)`)
	commentLine = lazy.Compile(`(?m)^[ \t]*(#|//|\* ).*`)
)

const nodeManifest = "package.json"

func isSource(name string) bool { return slices.Contains(sourceExtensions, filepath.Ext(name)) }

// imports returns the files that a source file loads.
func (h *host) imports(file string) []string {
	data, err := input.Source.ReadRegular(file)
	isScript := strings.HasPrefix(string(data), "#!")
	if err != nil || !isSource(file) && !isScript {
		return nil
	}
	text, dir, extension := commentLine.ReplaceAllString(string(data), ""), filepath.Dir(file), filepath.Ext(file)
	names := pathsIn(text, quotedWord)
	found := h.mentioned(names, dir)
	if extension == ".sh" || extension == "" {
		found = append(found, h.mentioned(pathsIn(text, anyWord), dir)...)
	}
	switch {
	case extension == ".py" || extension == "":
		found = append(found, h.pythonImports(file, text, names)...)
	case extension == ".go":
		found = append(found, h.goImports(file, data)...)
	case extension == ".rb":
		for _, name := range names {
			found = append(found, filepath.Join(dir, name+extension))
		}
	case slices.Contains(nodeExtensions, extension):
		found = append(found, h.nearest(dir, nodeManifest)) // it says whether a file is an ES module
		for _, name := range names {
			found = append(found, nodeModule(dir, name))
		}
	}
	return found
}

// pathsIn returns the words of a text that may be paths. The words of one line may also be the parts of one path.
func pathsIn(text string, words *lazy.Regexp) (names []string) {
	for line := range strings.Lines(text) {
		first := len(names)
		for _, match := range words.FindAllStringSubmatch(line, -1) {
			names = append(names, match[1])
		}
		parts := names[first:]
		for n := 2; n <= min(len(parts), maxDepth); n++ {
			names = append(names, filepath.Join(parts[:n]...))
		}
	}
	return names
}

// mentioned returns the source files among some names, from dir or from the folder of the host. It notes the others.
func (h *host) mentioned(names []string, dir string) (found []string) {
	for _, name := range names {
		if isSource(name) {
			found = append(found, filepath.Join(dir, name), h.absolute(name))
		} else {
			h.named = append(h.named, filepath.Join(dir, name), h.absolute(name))
		}
	}
	return found
}

// nodeModule returns the file that a relative name stands for, or "". In TypeScript, ./a.js can mean a.ts.
func nodeModule(dir, name string) string {
	if !strings.HasPrefix(name, ".") {
		return ""
	}
	for _, stem := range []string{strings.TrimSuffix(name, ".js"), name + "/index"} {
		for _, extension := range append(slices.Clone(nodeExtensions), ".json") {
			if file := filepath.Join(dir, stem+extension); isFile(file) {
				return file
			}
		}
	}
	return ""
}

// upwards returns dir and the folders of the project above it. The host may have started two levels below its top.
func (h *host) upwards(dir string) (dirs []string) {
	for top := filepath.Join(h.folder, "../.."); ; dir = filepath.Dir(dir) {
		dirs = append(dirs, dir)
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil || dir == top || !below(top, dir) {
			return dirs
		}
	}
}

// nearest returns the file with a name in dir or above it, or "".
func (h *host) nearest(dir, name string) string {
	for _, above := range h.upwards(dir) {
		if file := filepath.Join(above, name); isFile(file) {
			return file
		}
	}
	return ""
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
