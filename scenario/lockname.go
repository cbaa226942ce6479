package scenario

import (
	"path"
	"slices"
	"strings"
)

var sourceExtensions = []string{".py", ".js", ".mjs", ".cjs", ".ts", ".php", ".rb", ".pl", ".sh", ".java", ".go", ".exs"}

// maxNameArguments limits the length of a name, which is also that of a directory.
const maxNameArguments = 24

// commandName names a host after its program and the arguments behind it: semaphore-fixed for
// "python3 semaphore.py fixed". If no word looks like a program, the last word is the name.
func commandName(command []string) string {
	stem := func(word string) string { return Word(strings.TrimSuffix(path.Base(word), path.Ext(word))) }
	for i, word := range slices.Backward(command) {
		if slices.Contains(sourceExtensions, path.Ext(word)) || i == 0 && strings.HasPrefix(word, ".") || i > 0 && command[i-1] == "-jar" {
			arguments := strings.Join(strings.FieldsFunc(Word(strings.Join(command[i+1:], " ")), func(r rune) bool { return r == '-' }), "-")
			return Word(stem(word) + "-" + arguments[:min(len(arguments), maxNameArguments)])
		}
	}
	return stem(command[len(command)-1])
}

// Family returns the name of the lock without the version of its library.
func (l Lock) Family() string {
	if l.Title() != "" {
		library, _, _ := strings.Cut(l.Command[2], "@")
		return Word(library + "-" + l.Command[3])
	}
	return l.name()
}

// libraryName names the host of a library after the library, its version and its form.
func libraryName(command []string) string { return Word(strings.Join(command[2:], "-")) }
