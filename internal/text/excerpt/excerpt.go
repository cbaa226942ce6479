// Package excerpt shortens an unreadable line for use in an error message.
package excerpt

import (
	"fmt"
	"strings"
)

// maxLength is the maximum length of an excerpt, in bytes of its quoted form.
const maxLength = 120

// Of shortens a line for an error message, and quotes it in ASCII. It escapes control characters, so
// that they cannot change the terminal.
func Of[T string | []byte](line T) string {
	head := line[:min(len(line), maxLength+2)] // quoting never makes a text shorter
	s := fmt.Sprintf("%+q", strings.TrimRight(string(head), "\n"))
	if len(s) > maxLength || len(head) < len(line) {
		return s[:min(len(s), maxLength)] + "…"
	}
	return s
}
