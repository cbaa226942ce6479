package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lockchaos/checker"
	"lockchaos/explore/internal/bug"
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

func parseAccepted(path string, text []byte) (names []string, err error) {
	for i, line := range strings.Split(string(input.Text(text)), "\n") {
		line, _, _ = strings.Cut(line, "#")
		name := strings.ToLower(strings.TrimSpace(line))
		if name == "" {
			continue
		}
		begins := func(id string) bool { return name == id || strings.HasPrefix(name, id+"-") }
		known := bug.IsName(name) || name == ClockSkew || slices.ContainsFunc(checker.IDs(), begins)
		if name != scenario.Word(name) || !known {
			return nil, fmt.Errorf("%s:%d: %.80q is no cause and no bug%s", path, i+1, strings.TrimSpace(line), advice(name))
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names, nil
}

// advice ends the error about a name that begins with no finding.
func advice(name string) string {
	if strings.Contains(name, "/") {
		return ": for a known bug, write the name that begins its entry in the answer, such as acquire-runs-twice"
	}
	finding, _, _ := strings.Cut(Stem(name), "-in-")
	return cmp.Or(nearest.Hint(name, bug.Alike(name)), nearest.Hint(finding, checker.IDs()), ": expected one name in a line, as explore prints it, and # before a comment")
}
