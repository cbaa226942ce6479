package cause

import (
	"cmp"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/explore/internal/bug"
	"lockchaos/internal/accept"
	"lockchaos/internal/input"
	"lockchaos/internal/nearest"
	"lockchaos/scenario"
)

// ReadAccepted reads a file with the name of one bug or cause in each line. # begins a comment.
func ReadAccepted(path string) ([]string, error) {
	text, err := input.Source.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return parseAccepted(path, text)
}

func parseAccepted(path string, text []byte) ([]string, error) {
	return accept.Parse(path, text, func(name string) (kept, problem string) {
		begins := func(id string) bool { return name == id || strings.HasPrefix(name, id+"-") }
		known := bug.IsName(name) || name == ClockSkew || slices.ContainsFunc(checker.IDs(), begins)
		if name != scenario.Word(name) || !known {
			return "", " is not the name of a bug" + advice(name)
		}
		return name, ""
	})
}

// advice ends the error about a name that begins with no finding.
func advice(name string) string {
	if strings.Contains(name, "/") {
		return ": for a known bug, write the name that begins its entry in the answer, such as acquire-runs-twice"
	}
	finding, _, _ := strings.Cut(Stem(name), "-in-")
	return cmp.Or(nearest.Hint(name, bug.Alike(name)), nearest.Hint(finding, checker.IDs()), ": expected one name in a line, as explore prints it, and # before a comment")
}
