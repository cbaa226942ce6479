// Package nearest finds the name that a user probably meant.
package nearest

import (
	"strings"

	"github.com/agnivade/levenshtein"
)

// A text with more than longestName bytes gets no hint. To compare it with each name could take seconds.
const longestName = 200

// Instead returns the end of an error about an invalid value. It suggests the value that the user
// probably meant, or else lists all allowed values.
func Instead(typed string, allowed []string) string {
	if hint := Hint(typed, allowed); hint != "" {
		return hint
	}
	return ", expected one of " + strings.Join(allowed, ", ")
}

// Hint returns the end of an error, with the name that the user probably meant. It returns "" if no
// name is similar.
func Hint(typed string, names []string) string {
	if len(typed) > longestName {
		return ""
	}
	if best, edits := Name(typed, names); best != "" && edits <= 2 && 2*edits < len(typed) {
		return ", did you mean " + best + "?"
	}
	return ""
}

// Name returns the name that needs the fewest edits to become typed, and the number of edits. The
// part before the last slash of a name may be missing. Without names it returns "".
func Name(typed string, names []string) (best string, edits int) {
	edits = -1
	for _, name := range names {
		n := levenshtein.ComputeDistance(typed, name)
		if !strings.Contains(typed, "/") {
			n = min(n, levenshtein.ComputeDistance(typed, name[strings.LastIndex(name, "/")+1:]))
		}
		if len(typed) > 2 && strings.HasPrefix(name, typed) { // typed is the start of this name
			n = min(n, 1)
		}
		if edits < 0 || n < edits || n == edits && fitsBetter(typed, name, best) {
			best, edits = name, n
		}
	}
	return best, edits
}

// fitsBetter decides between two names with the same number of edits. It prefers a name of the typed length, and
// then the shorter of two names that begin with typed.
func fitsBetter(typed, name, best string) bool {
	if typed != "" && strings.HasPrefix(name, typed) && strings.HasPrefix(best, typed) {
		return len(name) < len(best)
	}
	return len(name) == len(typed) && len(best) != len(typed)
}
