package scenario

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"lockchaos/internal/text/redact"
)

// maxNameArguments limits the length of a name, which is also that of a directory.
const maxNameArguments = 24

// commandName names a host after its program and the flags behind it, without their values: my-lock-fair for
// "python3 my_lock.py --fair".
func commandName(command []string) string {
	if !redact.IsAdapter(command) {
		return stem(command[len(command)-1])
	}
	program, flags := "adapter", []string{}
	for _, w := range redact.Split(command) {
		if w.IsProgram {
			program, flags = w.Public, nil
		} else if !redact.IsLauncher(program) {
			flags = append(flags, w.Public)
		}
	}
	return withArguments(program, flags)
}

func stem(file string) string { return Word(strings.TrimSuffix(path.Base(file), path.Ext(file))) }

func withArguments(program string, words []string) string {
	arguments := strings.Join(strings.FieldsFunc(Word(strings.Join(words, " ")), func(r rune) bool { return r == '-' }), "-")
	return Word(stem(program) + "-" + arguments[:min(len(arguments), maxNameArguments)])
}

var sourceExtensions = []string{".py", ".js", ".mjs", ".cjs", ".ts", ".php", ".rb", ".pl", ".sh", ".java", ".go", ".exs"}

// FormerName returns the name that releases up to 0.10.0 gave the lock in their results. It may have values.
func (l Lock) FormerName() string {
	if !redact.IsAdapter(l.Command) {
		return l.Name()
	}
	for i, word := range slices.Backward(l.Command) {
		if slices.Contains(sourceExtensions, path.Ext(word)) || i == 0 && strings.HasPrefix(word, ".") || i > 0 && l.Command[i-1] == "-jar" {
			return withArguments(word, l.Command[i+1:])
		}
	}
	return stem(l.Command[len(l.Command)-1])
}

// Numbered returns a name, or the first of NAME-2, NAME-3 … that is free. It tells apart locks that differ only in a value.
func Numbered(name string, isTaken func(string) bool) string {
	free := name
	for n := 2; isTaken(free); n++ {
		free = fmt.Sprintf("%s-%d", name, n)
	}
	return free
}

// libraryName names the host of a library after the library, its version and its form.
func libraryName(command []string) string { return Word(strings.Join(command[2:], "-")) }
