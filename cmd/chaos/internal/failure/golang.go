package failure

import (
	"cmp"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"lockchaos/internal/input"
	"lockchaos/internal/lazy"
)

// This file finds the Go packages of a project. It does not start the go command, which may download and run a toolchain.

var (
	goManifests = []string{"go.mod", "go.sum", "go.work", "go.work.sum"}
	goEmbed     = lazy.Compile(`(?m)^[ \t]*//go:embed (.*)`)
)

// goImports returns the files that the compiler needs for a Go file: manifests, embedded files and packages of the project.
func (h *host) goImports(file string, data []byte) []string {
	dir := filepath.Dir(file)
	folders, found := h.goModules(dir)
	for _, line := range goEmbed.FindAllSubmatch(data, -1) {
		for pattern := range strings.FieldsSeq(string(line[1])) {
			matches, _ := filepath.Glob(filepath.Join(dir, strings.TrimPrefix(strings.Trim(pattern, "\"`"), "all:"))) // the compiler reports errors
			for _, match := range matches {
				files, _ := filesBelow(match) // a private file stays
				found = append(found, files...)
			}
		}
	}
	parsed, _ := parser.ParseFile(token.NewFileSet(), file, data, parser.ImportsOnly) // after an error, it has the imports so far
	for _, spec := range parsed.Imports {
		name := strings.Trim(spec.Path.Value, "\"`")
		files := goFiles(goFolder(folders, name))
		if len(files) > 0 && !h.inGoProject(files[0]) && !slices.Contains(h.foreign, name) {
			h.foreign = append(h.foreign, name)
		}
		found = append(found, files...)
	}
	return slices.DeleteFunc(found, func(file string) bool { return !h.inGoProject(file) })
}

// goModules returns the folder of each module on this disk that code in dir can import, and the manifests that name them.
func (h *host) goModules(dir string) (folders map[string]string, manifests []string) {
	folders = map[string]string{}
	from := func(manifest, name string) string {
		if filepath.IsAbs(name) {
			return name
		}
		return filepath.Join(filepath.Dir(manifest), name)
	}
	replace := func(manifest string, all []*modfile.Replace) {
		for _, r := range all {
			if modfile.IsDirectoryPath(r.New.Path) {
				folders[r.Old.Path] = from(manifest, r.New.Path)
			}
		}
	}
	modules := []string{h.nearest(dir, "go.mod")}
	if i := slices.IndexFunc(h.needed, func(file string) bool { return filepath.Base(file) == "go.mod" }); i >= 0 {
		modules = append(modules, h.needed[i]) // the main module, whose replacements count everywhere
	}
	workspace := h.nearest(dir, "go.work")
	data, _ := input.Source.ReadRegular(workspace) // a missing file names no module
	if work, err := modfile.ParseWork(workspace, data, nil); err == nil {
		for _, use := range work.Use {
			modules = append(modules, filepath.Join(from(workspace, use.Path), "go.mod"))
		}
		replace(workspace, work.Replace)
	}
	for _, manifest := range modules {
		data, _ := input.Source.ReadRegular(manifest)
		if m, err := modfile.Parse(manifest, data, nil); err == nil && m.Module != nil {
			replace(manifest, m.Replace)
			folders[m.Module.Mod.Path] = filepath.Dir(manifest)
			manifests = append(manifests, manifest, filepath.Join(filepath.Dir(manifest), "go.sum"))
		}
	}
	return folders, append(manifests, workspace, workspace+".sum")
}

// goFolder returns the folder of a package, or "" if it is in none of these modules.
func goFolder(folders map[string]string, name string) string {
	for module := name; module != "." && module != "/"; module = filepath.Dir(module) {
		if folder, ok := folders[module]; ok {
			return filepath.Join(folder, strings.TrimPrefix(name, module))
		}
	}
	return ""
}

// goFiles returns the source of the package in dir, for all systems and without its tests.
func goFiles(dir string) (files []string) {
	entries, _ := os.ReadDir(dir) // a missing folder has none
	for _, e := range entries {
		isCompiled := slices.Contains([]string{".go", ".s", ".c", ".h"}, filepath.Ext(e.Name()))
		if isCompiled && !strings.HasSuffix(e.Name(), "_test.go") {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	return files
}

// inGoProject reports whether a file, or the target of a link, is in the project. The project is the module of the
// host's first file. A repository, a workspace or the folder of the host counts instead if it contains that module.
func (h *host) inGoProject(file string) bool {
	top := filepath.Dir(cmp.Or(h.nearest(filepath.Dir(h.needed[0]), "go.mod"), h.needed[0]))
	for _, dir := range h.upwards(top) {
		_, noRepository := os.Stat(filepath.Join(dir, ".git"))
		if noRepository == nil || dir == h.folder || isFile(filepath.Join(dir, "go.work")) {
			top = dir
		}
	}
	top, _ = filepath.EvalSymlinks(top) // it exists
	target, err := filepath.EvalSymlinks(file)
	return err == nil && below(top, target)
}
