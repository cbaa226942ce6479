package failure

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/input"
	"lockchaos/internal/lazy"
	"lockchaos/internal/program"
)

// This file decides which files travel without a flag, and names the others.

var (
	kitName = lazy.Compile(`^(?i:hostkit(_?(block|election|postgres|redis|source))?)(\$[\w$]+)?\.(py|js|cjs|php|go|java|class)$`)
	// isEntry matches the source of a file that uses the kit, or at which a program in Go starts.
	isEntry = lazy.Compile(`(?i:hostkit)|(?m:^func main\()`)
)

func isKit(file string) bool { return kitName.MatchString(filepath.Base(file)) }

// ownFiles returns the file at which the host starts. For Java, these are the main class and its inner classes.
// h.needed must have only the files that the command names.
func (h *host) ownFiles() []string {
	if classes := slices.DeleteFunc(slices.Clone(h.needed), func(file string) bool { return !h.isMainClass(file) }); len(classes) > 0 {
		return classes
	}
	programs := slices.DeleteFunc(slices.Clone(h.needed), func(file string) bool { return isKit(file) || !h.isProgram(file) })
	if len(programs) <= 1 {
		return programs
	}
	for _, file := range programs { // one of several may hold settings, as in node -r ./config.js host.js
		text, _ := input.Source.ReadRegular(file) // a file that we cannot read is no source
		if isSource(file) && isEntry.Match(text) {
			return []string{file}
		}
	}
	return nil
}

func (h *host) isMainClass(file string) bool {
	class, isClass := strings.CutSuffix(file, ".class")
	outer, _, _ := strings.Cut(filepath.Base(class), "$")
	class = filepath.Join(filepath.Dir(class), outer)
	return isClass && slices.ContainsFunc(h.command[1:], func(word string) bool {
		return strings.HasSuffix(class, "/"+strings.ReplaceAll(word, ".", "/"))
	})
}

// isProgram tells code from data among the files of the command. The files that a program gets are data to us,
// and so are the packages above a module of Python.
func (h *host) isProgram(file string) bool {
	if first := h.absolute(h.command[0]); slices.Contains(h.needed, first) {
		return file == first
	}
	for i, word := range h.command[1:] {
		follows := h.command[i]
		if h.absolute(word) == file && (follows == "-jar" || interpreter.MatchString(filepath.Base(follows))) {
			return true
		}
	}
	return isSource(file) && filepath.Base(file) != "__init__.py"
}

// advice tells the sender what is left out, and what the receiver needs.
func (h *host) advice() []string {
	notes := slices.Clone(h.notes)
	missing := slices.DeleteFunc(slices.Clone(h.needed), func(file string) bool { return slices.Contains(h.files, file) })
	for _, file := range h.named {
		if below(h.root, file) && h.wants(file) {
			missing = append(missing, file)
		}
	}
	slices.Sort(missing)
	if len(missing) > 0 {
		notes = append(notes, "NOT packed, although your adapter seems to need them. Read each for secrets, and then add its flag:")
	}
	for _, file := range slices.Compact(missing) {
		notes = append(notes, "  --include "+program.Quote(fromHere(file)))
	}
	return append(notes, "The receiver needs "+h.command[0]+" and the packages that your adapter imports.",
		"chaos replaces some secrets, such as a quoted password, and misses others. Read the files before you publish them.")
}

// fromHere returns the path of a file as the user would type it.
func fromHere(file string) string {
	here, _ := os.Getwd() // without it, the path stays absolute
	if !below(here, file) {
		return file
	}
	rel, _ := filepath.Rel(here, file)
	return rel
}
