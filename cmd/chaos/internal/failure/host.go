package failure

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/lazy"
)

// host is a host of the user, as another machine can run it.
type host struct {
	folder  string   // in which it ran
	root    string   // in which it will run
	command []string // for root
	program string   // the first word of the sender's command, as a path
	files   []string // that are packed
	needed  []string // that it seems to need, packed or not
	folders []string // that its command names
	named   []string // words of its files that may be files of data
	notes   []string

	included []string // the files of --include
	built    goProgram
	foreign  []string // Go packages that it imports from folders outside the project

	searched   []string // folders in which Python may look for a module
	pythonPath []string // those in which it finds one
}

// findHost collects the files that the command of a host names, and those that they import. It packs
// their code, and the files of include.
func findHost(l lock, folder string, include []string) (*host, error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	h := &host{folder: folder, root: folder, command: l.Command}
	if !l.hasOwnFiles() && include != nil {
		return nil, errors.New("--include needs an adapter of your own, but this lock comes with chaos")
	}
	if !l.hasOwnFiles() {
		return h, nil
	}
	for _, name := range include {
		files, err := filesBelow(name)
		if err != nil {
			return nil, fmt.Errorf("--include: %w", err)
		}
		h.included = append(h.included, files...)
	}
	h.program = h.absolute(l.Command[0])
	for i, word := range l.Command {
		eachPath(word, func(name string) string { h.addNamed(name, i == 0); return name })
		h.addAll(h.mentioned(pathsIn(word, anyWord), folder))
	}
	if i := slices.IndexFunc(h.needed, func(file string) bool { return filepath.Ext(file) == ".py" }); i >= 0 {
		h.addSearched(filepath.Dir(h.needed[i]))
	}
	h.addSearched(h.folders...)
	for _, dir := range filepath.SplitList(os.Getenv("PYTHONPATH")) {
		h.addSearched(h.absolute(dir))
	}
	if i := slices.Index(l.Command[:len(l.Command)-1], "-m"); i > 0 {
		h.addAll(h.module(l.Command[i+1]+".__main__", folder))
	}
	if err := h.checkFound(l.Command); err != nil {
		return nil, err
	}
	h.addAll(h.included)
	for i := 0; i < len(h.needed); i++ { // the list grows
		h.addAll(h.imports(h.needed[i]))
	}
	for _, file := range h.needed {
		if h.travels(file) || slices.Contains(h.included, file) {
			h.files = append(h.files, file)
		}
	}
	h.moveCommand()
	return h, nil
}

// eachPath replaces the parts of a word that may be paths, as in -Dfile=a or a:b/*.
func eachPath(word string, replace func(string) string) string {
	at := strings.Index(word, "=") + 1
	parts := strings.Split(word[at:], ":")
	for i, part := range parts {
		if name := strings.TrimSuffix(part, "/*"); name != "" {
			parts[i] = replace(name) + part[len(name):]
		}
	}
	return word[:at] + strings.Join(parts, ":")
}

func (h *host) absolute(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(h.folder, name)
}

// interpreter matches the programs that the receiver has, even if the sender has a copy in the project.
var interpreter = lazy.Compile(`^(python[\d.]*|php[\d.]*|node|deno|bun|java|ruby|perl|go|sh|bash|env)$`)

var systemFolders = []string{"/usr", "/bin", "/sbin", "/lib", "/etc", "/dev", "/proc", "/nix"}

// isInstalled reports whether a path belongs to the machine, and not to the project.
func (h *host) isInstalled(file string) bool {
	inProject := h.folder != "/" && below(h.folder, file)
	return isInterpreter(file) || !inProject && slices.ContainsFunc(systemFolders, func(dir string) bool { return below(dir, file) })
}

func isInterpreter(file string) bool {
	return interpreter.MatchString(filepath.Base(file)) && isFile(file)
}

func below(dir, file string) bool {
	rel, err := filepath.Rel(dir, file)
	return err == nil && filepath.IsLocal(rel)
}

func isFile(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode().IsRegular()
}

// addNamed adds a file of the command. Of a folder, it adds what Java and Go take from there.
func (h *host) addNamed(name string, isProgram bool) {
	file := h.absolute(name)
	info, err := os.Stat(file)
	switch {
	case err != nil || isProgram && !strings.Contains(name, "/") || h.isInstalled(file):
	case info.IsDir():
		h.folders = append(h.folders, file)
		h.addAll(loadable(file))
	case isPrivate(file):
		h.notes = append(h.notes, filepath.Base(file)+" is not packed, because such files hold secrets.")
	case h.isStart(file) && h.addGoProgram(file):
	default:
		h.addAll([]string{file})
	}
}

// isPrivate reports whether a file is hidden, or has the extension of an environment file or a private key.
func isPrivate(file string) bool {
	name := filepath.Base(file)
	return strings.HasPrefix(name, ".") || slices.Contains([]string{".env", ".pem", ".key", ".p12", ".pfx", ".jks"}, filepath.Ext(name))
}

func (h *host) addAll(files []string) {
	for _, file := range files {
		if h.wants(file) {
			h.needed = append(h.needed, file)
		}
	}
}

// wants reports whether a file may be packed, and is not known yet.
func (h *host) wants(file string) bool {
	return !slices.Contains(h.needed, file) && isFile(file) && h.mayPack(file)
}

// mayPack reports whether a file is neither private nor installed. It also checks the target of a link.
func (h *host) mayPack(file string) bool {
	target, _ := filepath.EvalSymlinks(file) // the caller has found the file
	isPackage := slices.ContainsFunc(strings.Split(h.inFolder(file), "/"), func(part string) bool { return slices.Contains(packageFolders, part) })
	return !isPackage && !h.isInstalled(file) && !isPrivate(file) && !isPrivate(target)
}

func (h *host) inFolder(file string) string {
	rel, _ := filepath.Rel(h.folder, file) // both are absolute
	return rel
}

// checkFound returns an error if a script or a program of the command is gone.
func (h *host) checkFound(command []string) error {
	for i, word := range command {
		isPath := isSource(word) && !strings.ContainsAny(word, " =:") || i == 0 && strings.Contains(word, "/")
		if _, err := os.Stat(h.absolute(word)); isPath && err != nil {
			return fmt.Errorf("the adapter's file %s is missing: run this command in the folder in which the adapter ran", word)
		}
	}
	return nil
}

// filesBelow returns a file, or all files below a folder.
func filesBelow(name string) (files []string, err error) {
	top, err := filepath.Abs(name)
	if err != nil {
		return nil, err
	}
	err = filepath.WalkDir(top, func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case file == top && !d.IsDir() && isPrivate(file):
			return fmt.Errorf("%s: such files hold secrets, so they are never packed", name)
		case d.IsDir() && file != top && isPrivate(file):
			return fs.SkipDir
		case len(files) > maxFiles:
			return fmt.Errorf("%s has more than %d files", name, maxFiles)
		case !d.IsDir():
			files = append(files, file)
		}
		return nil
	})
	return files, err
}

// moveCommand chooses the root, and names each path of the command from there.
func (h *host) moveCommand() {
	dirs := slices.Concat(h.folders, h.pythonPath)
	for _, file := range h.needed {
		dirs = append(dirs, filepath.Dir(file))
	}
	outside := func(dir string) bool { return !below(h.root, dir) }
	if slices.ContainsFunc(dirs, outside) {
		h.root = dirs[0]
	}
	for slices.ContainsFunc(dirs, outside) {
		h.root = filepath.Dir(h.root)
	}
	h.command = slices.Clone(h.command)
	for i, word := range h.command {
		h.command[i] = eachPath(word, func(name string) string { return h.moved(name, i == 0) })
	}
}

func (h *host) moved(name string, isProgram bool) string {
	file := h.absolute(name)
	isNeeded := slices.Contains(h.needed, file) || slices.Contains(h.folders, file)
	switch {
	case file == h.built.file && h.built.source != "":
		return "./" + h.relative(h.built.rebuilt())
	case isInterpreter(file) && strings.HasPrefix(filepath.Base(file), "python"): // the name in a virtual environment may be unknown elsewhere
		return "python3"
	case isInterpreter(file) || isProgram && h.isInstalled(file):
		return filepath.Base(file)
	case !isNeeded || h.root == h.folder && filepath.IsLocal(name):
		return name
	case isProgram:
		return "./" + h.relative(file)
	}
	return h.relative(file)
}

func (h *host) relative(file string) string {
	rel, _ := filepath.Rel(h.root, file) // both are absolute
	return rel
}
