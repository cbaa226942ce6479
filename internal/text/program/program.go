// Package program writes the commands that this program suggests, so that the user can paste them.
package program

import (
	"encoding/csv"
	"strings"
)

// built is the name of the program in a checkout, and in the docs.
const built = "./chaos"

var name = built

// Called sets the name by which the user has called the program. Call it before any goroutine starts.
// Tests, libraries and the playground do not call it, and keep the name of the docs.
func Called(by string) {
	if by != "" {
		name = Quote(by)
	}
}

// ViaFlag, as the first argument, names a script through which the user has called the program in a container.
const ViaFlag = "--via="

var isViaScript bool

// CalledVia is like Called for such a script. The script adds the flags that name its servers.
func CalledVia(script string) {
	Called(script)
	isViaScript = true
}

// Typed returns the arguments of a call without those that a script has added.
func Typed(args []string) (typed []string) {
	for i := 0; i < len(args); i++ {
		flag, _, hasValue := strings.Cut(args[i], "=")
		switch {
		case !isViaScript || flag != "--on" && flag != "--cluster" && flag != "--token-file":
			typed = append(typed, args[i])
		case !hasValue:
			i++
		}
	}
	return typed
}

// Name returns the first word of a suggested command.
func Name() string { return name }

// OutsideContainers is like Name, for a command that needs the user's files, tools or keyboard.
func OutsideContainers() string {
	if isViaScript {
		return built
	}
	return name
}

// In puts Name into the commands of a fixed text that the docs also show. The text must not come from a user.
func In(text string) string { return strings.ReplaceAll(text, built+" ", name+" ") }

// Quote makes a word safe for a shell.
func Quote(s string) string {
	if s != "" && strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+:@%") == "" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// Line returns a command as a line for a shell.
func Line(command []string) string {
	words := make([]string, len(command))
	for i, word := range command {
		words[i] = Quote(word)
	}
	return strings.Join(words, " ")
}

// CommaList returns the value of a flag that takes a list.
func CommaList(words []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{words}) // a strings.Builder never fails
	return strings.TrimSuffix(line.String(), "\n")
}
