package inventory

import "strings"

// maxTypeArguments limits the length of a list of type arguments, in bytes.
const maxTypeArguments = 1000

// typeArguments returns the length of the type arguments at the start of a text, such as <Row[] | null>.
// It returns 0 for a comparison.
func typeArguments(text string) int {
	if !strings.HasPrefix(text, "<") {
		return 0
	}
	depth := 0
	for i := range min(len(text), maxTypeArguments) {
		switch {
		case text[i] == '<':
			depth++
		case text[i] == '>' && text[i-1] != '=':
			depth--
		case strings.HasPrefix(text[i:], "&&"), strings.HasPrefix(text[i:], "||"):
			return 0
		}
		if depth == 0 {
			return i + 1
		}
	}
	return 0
}

// callOpening returns the code between the name of a function and its arguments, or "" if no call follows.
func callOpening(text string) string {
	n := typeArguments(text)
	if !strings.HasPrefix(text[n:], "(") {
		return ""
	}
	return text[:n+1]
}
