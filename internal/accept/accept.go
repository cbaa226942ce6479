// Package accept reads the files that name the failures which a team has accepted.
package accept

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/input"
)

// Parse returns the names in a file with one name in each line. # begins a comment. check gets each name in lower
// case. It returns the name to keep, or else the end of the error, such as " is no bug".
func Parse(path string, text []byte, check func(name string) (kept, problem string)) (names []string, err error) {
	for i, line := range strings.Split(string(input.Text(text)), "\n") {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		name, problem := check(strings.ToLower(line))
		if problem != "" {
			return nil, fmt.Errorf("%s:%d: %.80q%s", path, i+1, line, problem)
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names, nil
}
