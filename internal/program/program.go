// Package program writes the commands that this program suggests, so that the user can paste them.
package program

import "strings"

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

// Name returns the first word of a suggested command.
func Name() string { return name }

// In puts Name into the commands of a fixed text that the docs also show. The text must not come from a user.
func In(text string) string { return strings.ReplaceAll(text, built+" ", name+" ") }

// Quote makes a word safe for a shell.
func Quote(s string) string {
	if s != "" && strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+:@%") == "" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
