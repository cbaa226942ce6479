package failure

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/input"
	"lockchaos/internal/lazy"
)

var (
	pythonImport  = lazy.Compile(`(?m)(?:^|[;:])[ \t]*(?:from[ \t]+([\w.]+)[ \t]+)?import[ \t]+(\([^)]*\)|[\w., \t*]+)|(?:import_module|__import__)\(["']([\w.]+)["']`)
	pythonComment = lazy.Compile(`#.*|\\\r?\n`)
)

// pythonImports returns the modules of the project that a file imports. names has the paths in its text.
func (h *host) pythonImports(file, text string, names []string) (found []string) {
	dir := filepath.Dir(file)
	if isKit(file) { // its other imports are those of the standard library
		found, _ = filepath.Glob(filepath.Join(dir, "hostkit*.py"))
		return slices.DeleteFunc(found, func(kit string) bool {
			return !isKit(kit) || !strings.Contains(text, strings.TrimSuffix(filepath.Base(kit), ".py"))
		})
	}
	if strings.Contains(text, "sys.path") || strings.Contains(text, "addsitedir") {
		for _, above := range h.upwards(dir) {
			for _, name := range append(slices.Clone(names), ".") {
				h.addSearched(filepath.Join(above, name), h.absolute(name))
			}
		}
	}
	for _, match := range pythonImport.FindAllStringSubmatch(pythonComment.ReplaceAllString(text, ""), -1) {
		from := match[1]
		if from != "" && !strings.HasSuffix(from, ".") {
			from += "."
		}
		for item := range strings.SplitSeq(strings.Trim(match[2], "()")+match[3], ",") {
			name, _, _ := strings.Cut(strings.TrimSpace(item), " ")
			found = append(found, h.module(from+name, dir)...)
		}
	}
	return found
}

// addSearched adds folders in which Python may look for modules.
func (h *host) addSearched(dirs ...string) {
	for _, dir := range dirs {
		if info, err := os.Stat(dir); err == nil && info.IsDir() && !slices.Contains(h.searched, dir) {
			h.searched = append(h.searched, dir)
		}
	}
}

// module returns the files of a module and of the packages above it, for an import in dir. The receiver lacks the
// sender's PYTHONPATH and editable installs, so module notes the folder in which it found them.
func (h *host) module(name, dir string) []string {
	plain := strings.TrimLeft(name, ".")
	if dots := len(name) - len(plain); dots > 0 {
		return moduleIn(filepath.Join(dir, strings.Repeat("../", dots-1)), plain)
	}
	for _, base := range slices.Concat(h.searched, []string{h.folder, filepath.Join(h.folder, "src")}) {
		if found := moduleIn(base, name); found != nil && h.mayPack(found[0]) {
			if !slices.Contains(h.pythonPath, base) {
				h.pythonPath = append(h.pythonPath, base)
			}
			return found
		}
	}
	if isFile(filepath.Join(dir, "__init__.py")) { // a package does not see its own files by their bare names
		return nil
	}
	return moduleIn(dir, name)
}

// moduleIn returns the files of a module below base, unless pip has installed it there.
func moduleIn(base, name string) (found []string) {
	parts := strings.Split(name, ".")
	for i := range parts {
		at := filepath.Join(base, filepath.Join(parts[:i+1]...))
		for _, file := range []string{at + ".py", filepath.Join(at, "__init__.py")} {
			if isFile(file) {
				found = append(found, file)
			}
		}
	}
	records, _ := filepath.Glob(filepath.Join(base, "*.dist-info", "RECORD"))
	for _, record := range records {
		list, _ := input.Source.ReadRegular(record) // an unreadable list names nothing
		if found != nil && strings.Contains("\n"+string(list), "\n"+strings.TrimPrefix(found[0], base+"/")+",") {
			return nil
		}
	}
	return found
}
